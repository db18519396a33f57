package io.raftkit.bench.scenario;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures how long a new member needs to catch up with a state in RocksDB, with the default settings: from its start
 * with empty directories until it has applied the whole log. As a baseline in each round, the leader's SST files are
 * copied over a socket and synced. The leader takes a new snapshot in each round, when the member asks to join.
 */
@Command(name = "join", description = "Compares the start of a new member on RocksDB with a copy of the files.")
public final class JoinCommand implements Callable<Integer> {
    /** A wait that is longer than the time for which the leader keeps the entries after its last snapshot. */
    private static final long SETTLE_SECONDS = 6;

    private static final int CHANGED_MIB = 64;
    private static final int COMPARED_PAIRS = 1000;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "MIB",
            converter = Positive.class,
            description = "Size of the state.")
    private int mib = 2048;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ROUNDS",
            converter = Positive.class,
            description = "Copies and new members.")
    private int rounds = 3;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "DIR",
            description = "Needs three times the size of the state.")
    private String dir = ScratchDirectory.PARENT;

    private final SnapshotTraffic traffic = new SnapshotTraffic();

    /** Elapsed time, processor time and disk writes of this process, which runs both ends of the transfer. */
    private record Cost(double seconds, double cpuSeconds, long writtenMib) {
        static Cost now() throws IOException {
            Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
            Path io = Path.of("/proc/self/io");
            long written = (Files.exists(io) ? Files.readAllLines(io) : List.<String>of())
                    .stream()
                            .filter(line -> line.startsWith("write_bytes: "))
                            .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                            .sum();
            return new Cost(System.nanoTime() / 1e9, cpu.toNanos() / 1e9, written >> 20);
        }

        Cost since(Cost before) {
            return new Cost(seconds - before.seconds, cpuSeconds - before.cpuSeconds, writtenMib - before.writtenMib);
        }
    }

    @Override
    public Integer call() throws Exception {
        try {
            Class.forName("io.raftkit.storage.rocksdb.RocksDbState");
        } catch (ClassNotFoundException e) {
            System.err.println("this jar has no RocksDB: run this command with raft-bench-peers.jar");
            return 2;
        }
        List<Cost> copies = new ArrayList<>();
        List<Cost> joins = new ArrayList<>();
        Adapters adapters = Adapters.durable().withState(PairsOnRocksDb::open);
        RaftConfig config = RaftConfig.builder().build();
        try (ScratchDirectory scratch = ScratchDirectory.in(dir);
                LocalCluster cluster = LocalCluster.start(
                        1, scratch.path(), adapters, (id, node) -> traffic.watch(id, node, config))) {
            for (int part = 0; part < mib; part++) {
                write(cluster, part);
                if (part % 256 == 0) {
                    System.err.println("writing the state: " + part + " of " + mib + " MiB");
                }
            }
            for (int round = 0; round < rounds; round++) {
                outdateSnapshot(cluster);
                copies.add(copy(settledTables(scratch.path().resolve("n1/state")), scratch.path()));
                joins.add(join(cluster));
            }
        }
        double baseline = median(copies).seconds();
        System.out.println("| " + mib + " MiB | seconds | range | relative | processor seconds | MiB written |");
        System.out.println("| --- | --- | --- | --- | --- | --- |");
        print("copy of the files", copies, baseline);
        print("new member", joins, baseline);
        return 0;
    }

    private static void write(LocalCluster cluster, int part) throws Exception {
        Bytes command = PairsOnRocksDb.put(part);
        cluster.ask(leader -> leader.propose(command));
    }

    /**
     * Overwrites a part of the state until the log is compacted beyond the last snapshot, so that the next member needs
     * a new snapshot.
     */
    private void outdateSnapshot(LocalCluster cluster) throws Exception {
        long last = 0;
        if (traffic.sentBytes() > 0) {
            last = cluster.leader().status().lastIndex();
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        }
        for (int count = 0; cluster.leader().status().firstIndex() <= last + 1; count++) {
            write(cluster, count % Math.min(mib, CHANGED_MIB));
        }
    }

    /** Waits until RocksDB's SST files are the same for two seconds, so compactions seem over, and returns them. */
    private static List<Path> settledTables(Path state) throws IOException, InterruptedException {
        List<Path> tables = List.of();
        for (List<Path> before = null; !tables.equals(before); ) {
            before = tables;
            TimeUnit.SECONDS.sleep(2);
            try (Stream<Path> files = Files.walk(state)) {
                tables = files.filter(file -> file.toString().endsWith(".sst"))
                        .sorted()
                        .toList();
            }
        }
        return tables;
    }

    private static Cost copy(List<Path> tables, Path scratch) throws IOException, InterruptedException {
        Path target = Files.createDirectory(scratch.resolve("copy"));
        Cost before = Cost.now();
        TcpFileCopy.copy(tables, target);
        Cost cost = Cost.now().since(before);
        ScratchDirectory.delete(target);
        System.err.printf(Locale.ROOT, "copy of %d files: %.2f s%n", tables.size(), cost.seconds());
        return cost;
    }

    private Cost join(LocalCluster cluster) throws Exception {
        long last = cluster.leader().status().lastIndex();
        traffic.reset();
        Cost before = Cost.now();
        RaftNode joiner = cluster.join();
        cluster.await("the snapshot", () -> joiner.status().snapshotIndex() > 0);
        double received = System.nanoTime() / 1e9;
        cluster.await("the new member", () -> joiner.status().lastApplied() >= last);
        Cost after = Cost.now();
        double begun = traffic.receivingSince() / 1e9;
        System.err.printf(
                Locale.ROOT,
                "new member: %.2f s until the first byte, %.2f s for %d MiB, %.2f s to restore%n",
                begun - before.seconds(),
                received - begun,
                traffic.receivedBytes() >> 20,
                after.seconds() - received);
        compare(cluster.leader(), joiner);
        cluster.remove(joiner.id());
        return after.since(before);
    }

    private void compare(RaftNode leader, RaftNode joiner) {
        SplittableRandom keys = new SplittableRandom(1);
        for (int i = 0; i < COMPARED_PAIRS; i++) {
            Bytes key = PairsOnRocksDb.key(keys.nextLong((long) mib * PairsOnRocksDb.PAIRS_PER_MIB));
            Bytes value = joiner.query(key, Consistency.LOCAL).join();
            if (value.isEmpty()
                    || !value.equals(leader.query(key, Consistency.LOCAL).join())) {
                throw new IllegalStateException("the new member lacks the leader's value for key " + key.longAt(0));
            }
        }
    }

    private static Cost median(List<Cost> costs) {
        return costs.stream()
                .sorted(Comparator.comparingDouble(Cost::seconds))
                .toList()
                .get(costs.size() / 2);
    }

    private static void print(String name, List<Cost> costs, double baseline) {
        Cost median = median(costs);
        System.out.printf(
                Locale.ROOT,
                "| %s | %.2f | %.2f to %.2f | %.2f | %.2f | %d |%n",
                name,
                median.seconds(),
                costs.stream().mapToDouble(Cost::seconds).min().orElseThrow(),
                costs.stream().mapToDouble(Cost::seconds).max().orElseThrow(),
                median.seconds() / baseline,
                median.cpuSeconds(),
                median.writtenMib());
    }
}
