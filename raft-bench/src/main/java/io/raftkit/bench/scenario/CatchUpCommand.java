package io.raftkit.bench.scenario;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures the latency of writes to three nodes with a large state on disk, while a fourth node with empty directories
 * catches up. The writes have a fixed rate and are timed from when they should have started. Most go to one of
 * {@value #HOT_PAIRS} hot keys. One in {@value #WRITES_PER_COLD} goes to any key, which takes up to four reads from the
 * disk at each node: with many of those, the shared disk has no capacity left for catching up.
 */
@Command(
        name = "catch-up",
        description = "Measures the latency of writes while a new node receives a large state on disk.")
@SuppressWarnings("NullAway.Init") // call() sets the fields
public final class CatchUpCommand implements Callable<Integer> {
    private static final int VALUE_BYTES = 1000;
    private static final int PAIRS_PER_MIB = 1024;
    private static final int PADDING_BYTES = 1 << 19;
    private static final int HOT_PAIRS = 10_000;
    private static final int WRITES_PER_COLD = 100;
    private static final int COMPARED_PAIRS = 5_000;
    private static final long PROGRESS_NANOS = 20_000_000_000L;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "MIB",
            converter = Positive.class,
            description = "Size of the state.")
    private int mib = 1024;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "LIMIT",
            converter = Positive.class,
            description = "Limit for the snapshot in MiB/s.")
    private int limitMib = 32;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "RATE",
            converter = Positive.class,
            description = "Writes a second.")
    private int rate = 1000;

    @Parameters(
            index = "3",
            arity = "0..1",
            paramLabel = "SECONDS",
            converter = Positive.class,
            description = "Time before and after.")
    private int seconds = 60;

    @Parameters(
            index = "4",
            arity = "0..1",
            paramLabel = "DIR",
            description = "Needs seven times the size of the state.")
    private String dir = ScratchDirectory.PARENT;

    private final SplittableRandom keys = new SplittableRandom(1);
    private final SnapshotTraffic traffic = new SnapshotTraffic();
    private LocalCluster cluster;
    private Leadership leadership;
    private long pairs;

    /** When the next write should start. */
    private long due;

    @Override
    public Integer call() throws Exception {
        pairs = (long) PAIRS_PER_MIB * mib;
        long limit = (long) limitMib << 20;
        RaftConfig config = RaftConfig.builder()
                .trailingEntries(0)
                .maxInFlightBytes(1 << 20) // the new node writes the log that it lacks in steps of this size
                .snapshotWriteBytesPerSecond(limit)
                .snapshotSendBytesPerSecond(limit)
                .build();
        Adapters adapters = Adapters.durable().withState(CatchUpCommand::withShortLog);
        try (ScratchDirectory scratch = ScratchDirectory.in(dir)) {
            PairsOnDisk.createForThree(scratch.path(), pairs, VALUE_BYTES);
            try (LocalCluster started =
                    LocalCluster.start(3, scratch.path(), adapters, (id, node) -> traffic.watch(id, node, config))) {
                cluster = started;
                while (cluster.leader().status().firstIndex() <= 1) {
                    cluster.ask(leader -> leader.propose(PairsOnDisk.put(pairs, PADDING_BYTES)));
                }
                leadership = cluster.writes(number -> PairsOnDisk.put(
                        keys.nextLong(keys.nextInt(WRITES_PER_COLD) == 0 ? pairs : HOT_PAIRS), VALUE_BYTES));
                compareStates(measure());
            }
        }
        return 0;
    }

    /**
     * Opens a state that reports a size of 0. Otherwise the log would have to grow as large as the state before a new
     * node needs a snapshot.
     */
    private static StateMachine withShortLog(Path directory) {
        return new PairsOnDisk(directory) {
            @Override
            public long sizeBytes() {
                return 0;
            }
        };
    }

    /** Prints the write latency before, while and after a new node catches up, and returns that node. */
    private RaftNode measure() throws Exception {
        due = System.nanoTime();
        writeFor("warm-up");
        Histogram before = writeFor("before");
        long term = cluster.leader().status().term();
        RaftNode joiner = cluster.join();
        // Reset the schedule: this thread could not send writes while it started the node.
        due = System.nanoTime();
        Histogram during = writeUntil("snapshot is written", () -> traffic.receivedBytes() > 0);
        during.add(writeUntil("snapshot is sent", () -> joiner.status().snapshotIndex() > 0));
        during.add(writeUntil("snapshot is restored", () -> joiner.status().lastApplied() > 0));
        during.add(writeUntil("log is applied", () -> lag(joiner) <= rate / 10));
        Histogram after = writeFor("after, with four nodes");
        System.out.printf(
                Locale.ROOT,
                "p99 %.1f ms meanwhile, %.1f ms before, %.1f ms after: %.2f times the lower one%n"
                        + "writes failed %d times, %d elections, %d MiB sent, %d MiB of heap%n",
                millis(during, 99),
                millis(before, 99),
                millis(after, 99),
                millis(during, 99) / Math.min(millis(before, 99), millis(after, 99)),
                leadership.changes(),
                cluster.leader().status().term() - term,
                traffic.sentBytes() >> 20,
                Heap.liveBytes() >> 20);
        return joiner;
    }

    private long lag(RaftNode node) {
        return cluster.leader().status().commitIndex() - node.status().lastApplied();
    }

    private Histogram writeFor(String phase) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return writeUntil(phase, () -> System.nanoTime() >= end);
    }

    private Histogram writeUntil(String phase, BooleanSupplier isDone) {
        long begun = System.nanoTime();
        Histogram all = new Histogram(3);
        LoadGenerator load = new LoadGenerator.FixedRate(leadership, rate);
        do {
            all.add(load.run(new Window(due, due, due + PROGRESS_NANOS), isDone).fromIntended());
            due = load.end();
            cluster.requireNoFailure();
            System.out.printf(
                    Locale.ROOT,
                    "%-24s %4d s: p50 %6.1f ms, p99 %6.1f ms, longest %6.0f ms, failed %d times, %d MiB received%n",
                    phase,
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun),
                    millis(all, 50),
                    millis(all, 99),
                    millis(all, 100),
                    leadership.changes(),
                    traffic.receivedBytes() >> 20);
        } while (!isDone.getAsBoolean());
        return all;
    }

    private static double millis(Histogram nanos, double percentile) {
        return nanos.getValueAtPercentile(percentile) / 1e6;
    }

    private void compareStates(RaftNode joiner) throws InterruptedException {
        cluster.awaitAllApplied();
        for (int i = 0; i < COMPARED_PAIRS; i++) {
            long key = keys.nextLong(pairs);
            if (!value(cluster.leader(), key).equals(value(joiner, key))) {
                throw new IllegalStateException("the new node has another value than the leader for key " + key);
            }
        }
        System.out.println("the new node has the leader's values for " + COMPARED_PAIRS + " random keys");
    }

    private static Bytes value(RaftNode node, long key) {
        return node.query(PairsOnDisk.get(key), Consistency.LOCAL).join();
    }
}
