package io.raftkit.bench.compare.measurement;

import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.compare.ReadLevel;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.UsageException;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** The mix of reads and writes that one client thread sends. */
public final class Workload {
    /** The workload without requests. */
    public static final String IDLE = "idle";

    private static final int HUNDRED = 100;

    /** Reads in each hundred requests of {@code mixed}. */
    private static final int MIXED_READS = 90;

    /** Spreads the writes of {@code mixed} evenly among the reads. It must have no common factor with a hundred. */
    private static final int STRIDE = 61;

    private static final long SEED = 1;

    /** The most keys that get a prebuilt command. For further keys, a command is copied and its key replaced. */
    private static final int MAX_PREPARED = 100_000;

    private final byte[][] commands;
    private final int keys;
    private final boolean isRandom;
    private final int readPercent;
    private final boolean isClosedLoop;

    private Workload(byte[][] commands, Scenario scenario) {
        this.commands = commands;
        this.keys = scenario.keys();
        this.isRandom = scenario.setup().randomKeys() || scenario.setup().groups() > 1;
        this.isClosedLoop = scenario.rate() == 0;
        this.readPercent = readPercent(scenario.workload());
    }

    /**
     * Creates the workload of a scenario: {@code write}, {@code linearizable}, {@code lease} or {@code local} (reads),
     * {@code mixed} (nine linearizable reads to a write), or {@code idle}.
     */
    public static Workload of(Scenario scenario) {
        Random random = new Random(SEED);
        byte[][] commands = new byte[Math.min(scenario.keys(), MAX_PREPARED)][];
        byte[] value = new byte[scenario.valueBytes()];
        for (int key = 0; key < commands.length; key++) {
            random.nextBytes(value);
            commands[key] = KeyValueMap.command(key, value);
        }
        return new Workload(commands, scenario);
    }

    /**
     * Checks the name of a workload.
     *
     * @throws UsageException if there is none with this name
     */
    static void requireKnown(String name) {
        var _ = readPercent(name);
    }

    private static int readPercent(String name) {
        return switch (name) {
            case "write", IDLE -> 0;
            case "mixed" -> MIXED_READS;
            case "linearizable", "lease", "local" -> HUNDRED;
            default ->
                throw new UsageException(
                        "unknown workload " + name + ", expected write, linearizable, lease, local, mixed or idle"
                                + "; for the tutorial's bank, use --contenders raftkit-bank");
        };
    }

    /** The level of the reads in the workload with this name. */
    public static ReadLevel level(String name) {
        return switch (name) {
            case "lease" -> ReadLevel.LEASE;
            case "local" -> ReadLevel.LOCAL;
            default -> ReadLevel.LINEARIZABLE;
        };
    }

    public boolean hasReads() {
        return readPercent > 0;
    }

    /** The write of a key. */
    public byte[] command(int key) {
        if (key < commands.length) {
            return commands[key];
        }
        byte[] command = commands[key % commands.length].clone();
        ByteBuffer.wrap(command).putLong(key);
        return command;
    }

    /**
     * Spreads this workload over requesters, for one thread. In a closed loop, each has an equal share of the requests in
     * flight, and sends its next one when it has an answer. At a fixed rate, they take turns.
     */
    public Client to(List<Requester> requesters) {
        List<Client> clients = requesters.stream().map(this::to).toList();
        if (clients.size() == 1) {
            return clients.get(0);
        }
        if (!isClosedLoop) {
            return (number, completion) ->
                    clients.get((int) (number % clients.size())).send(number, completion);
        }
        // A closed loop reuses the completion of an answered request for the next one.
        IdentityHashMap<Completion, Client> owners = new IdentityHashMap<>();
        Function<Completion, Client> next = completion -> clients.get(owners.size() % clients.size());
        return (number, completion) -> owners.computeIfAbsent(completion, next).send(number, completion);
    }

    /** A client that sends this workload to a leader. */
    public Client to(Requester leader) {
        return (number, completion) -> {
            int key = isRandom ? ThreadLocalRandom.current().nextInt(keys) : (int) (number % keys);
            if (number * STRIDE % HUNDRED < readPercent) {
                leader.read(key, completion);
            } else {
                leader.submit(command(key), completion);
            }
        };
    }
}
