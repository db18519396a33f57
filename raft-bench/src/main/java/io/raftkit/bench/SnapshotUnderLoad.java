package io.raftkit.bench;

import io.raftkit.RaftNode;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Measures snapshots of a large state on three nodes with durable logs and TCP on the loopback address:
 *
 * <ol>
 *   <li>Rate and latency of {@value #CLIENTS} writing clients while one node writes a snapshot and a fourth node joins,
 *       receives the snapshot and restores it. Writing and sending are limited to a given rate.
 *   <li>Rate of {@value #TRANSFERS} transfers without clients and limit, relative to copying a file over TCP.
 *   <li>Bytes sent for one transfer that is interrupted at {@value #INTERRUPTIONS} random points: the sender or the
 *       receiver restarts, or the leader changes.
 * </ol>
 *
 * <p>Arguments: size of the state in MiB, rate limit in MiB/s, and parent directory of the data:
 *
 * <pre>
 *   java -Xmx1g -XX:MaxDirectMemorySize=12g -cp raft-bench/target/raft-bench.jar io.raftkit.bench.SnapshotUnderLoad \
 *       2048 12 target/bench-data
 * </pre>
 */
public final class SnapshotUnderLoad {
    private static final int SIZE = 3;
    private static final int INTERRUPTIONS = 20;
    private static final int CLIENTS = 64;
    private static final int TRANSFERS = 5;
    private static final long SECONDS_BEFORE = 20;
    private static final long TIMEOUT_SECONDS = 300;

    /** Few enough to be applied in a fraction of an election timeout. */
    private static final long PAGES_PER_COMMAND = 8;

    /** Size of the commands after those that create the state, see {@link #fill}. */
    private static final long PADDING_BYTES = 160L << 20;

    private static final int PADDING_COMMAND_BYTES = 1 << 19;

    /** Limit of the entries that the log caches on the heap. Low enough to be reached before the measurement begins. */
    private static final long TAIL_BYTES = 4L << 20;

    private static final double MIB = 1 << 20;
    private static final double NANOS = 1e9;

    private final GrowingCluster cluster;
    private final Path scratch;
    private final long stateBytes;

    private SnapshotUnderLoad(GrowingCluster cluster, Path scratch, long stateBytes) {
        this.cluster = cluster;
        this.scratch = scratch;
        this.stateBytes = stateBytes;
    }

    /** Runs all measurements and prints the results. */
    public static void main(String[] arguments) throws Exception {
        long mib = arguments.length > 0 ? Long.parseLong(arguments[0]) : 256;
        long rate = arguments.length > 1 ? Long.parseLong(arguments[1]) : 64;
        String parent = arguments.length > 2 ? arguments[2] : ScratchDirectory.PARENT;
        try (ScratchDirectory scratch = ScratchDirectory.in(parent);
                GrowingCluster cluster = GrowingCluster.ofThree(
                        scratch.path(), settings(rate << 20), directory -> new PagesStateMachine())) {
            SnapshotUnderLoad run = new SnapshotUnderLoad(cluster, scratch.path(), mib << 20);
            run.fill();
            run.measureLoad();
            cluster.removeJoiner();
            cluster.snapshotOnEachMember();
            cluster.restartWith(settings(Long.MAX_VALUE));
            run.measureTransfers();
            run.measureInterruptedTransfer();
        }
    }

    private static RaftConfig settings(long bytesPerSecond) {
        return RaftConfig.builder()
                .snapshotEntries(Long.MAX_VALUE)
                .snapshotLogBytes(Long.MAX_VALUE)
                .trailingEntries(0)
                .logTailBytes(TAIL_BYTES)
                .snapshotSendBytesPerSecond(bytesPerSecond)
                .snapshotWriteBytesPerSecond(bytesPerSecond)
                .build();
    }

    private static void print(String name, double value, String unit) {
        System.out.printf(Locale.ROOT, "%-52s %12.2f %s%n", name, value, unit);
    }

    /**
     * Creates the state with few short commands. The padding after them makes the log long enough to be compacted, so
     * that a new node needs the snapshot and cannot replay those commands.
     */
    private void fill() throws InterruptedException {
        long pages = stateBytes / PagesStateMachine.PAGE_BYTES;
        for (long done = 0; done < pages; done += PAGES_PER_COMMAND) {
            cluster.proposeUntilCommitted(PagesStateMachine.fill(done, Math.min(PAGES_PER_COMMAND, pages - done)));
        }
        for (long done = 0; done < PADDING_BYTES; done += PADDING_COMMAND_BYTES) {
            cluster.proposeUntilCommitted(PagesStateMachine.padding(PADDING_COMMAND_BYTES));
        }
    }

    /**
     * Measures the clients before and during the snapshot.
     *
     * <p>The heap also grows by the index of the log, which is not compacted meanwhile. Its size per commit is measured
     * before the snapshot, and subtracted from the growth.
     */
    private void measureLoad() throws InterruptedException {
        try (WritingClients clients = WritingClients.start(cluster, CLIENTS)) {
            TimeUnit.SECONDS.sleep(SECONDS_BEFORE / 2);
            long heapBefore = Heap.liveBytes();
            clients.restart();
            TimeUnit.SECONDS.sleep(SECONDS_BEFORE);
            double rateBefore = clients.perSecond();
            double p99Before = clients.p99Millis();
            print("commits before the snapshot", rateBefore, "per second");
            print("commit p99 before the snapshot", p99Before, "ms");
            double indexPerCommit = (Heap.liveBytes() - heapBefore) / (double) clients.commits();
            heapBefore = Heap.liveBytes();

            clients.restart();
            long begun = System.nanoTime();
            Snapshot taken = cluster.leader().snapshot().join();
            print("writing the snapshot", taken.sizeBytes() / seconds(begun) / MIB, "MiB/s");
            long joinedAt = System.nanoTime();
            RaftNode joiner = cluster.join();
            await(() -> cluster.receivedBytes() >= taken.sizeBytes());
            print("transfer", taken.sizeBytes() / seconds(cluster.receivingSince()) / MIB, "MiB/s");
            await(() -> joiner.status().lastApplied() > taken.index());
            print("joining until the snapshot is restored", seconds(joinedAt), "s");
            double rate = clients.perSecond();
            double p99 = clients.p99Millis();
            print("commits during the snapshot", rate, "per second");
            print("commits relative to before", rate / rateBefore, "");
            print("commit p99 during the snapshot", p99, "ms");
            print("commit p99 relative to before", p99 / p99Before, "");
            double growth = Heap.liveBytes() - heapBefore;
            double index = indexPerCommit * clients.commits() * (SIZE + 1) / SIZE;
            print("heap growth, after garbage collection", growth / MIB, "MiB");
            print("heap growth without the index of the log", (growth - index) / MIB, "MiB");
        }
    }

    /** Measures transfers and file copies in turns, because the speed of a disk changes over time. */
    private void measureTransfers() throws IOException, InterruptedException {
        Snapshot taken = cluster.snapshotOnEachMember();
        double[] ratios = new double[TRANSFERS];
        for (int i = 0; i < TRANSFERS; i++) {
            double copy = TcpFileCopy.bytesPerSecond(scratch, stateBytes);
            long begun = System.nanoTime();
            RaftNode joiner = cluster.join();
            await(() -> joiner.status().snapshotIndex() >= taken.index());
            double rate = taken.sizeBytes() / seconds(cluster.receivingSince());
            await(() -> joiner.status().lastApplied() >= taken.index());
            print("joining until restored, without clients and limit", seconds(begun), "s");
            print("transfer", rate / MIB, "MiB/s");
            print("file copy over TCP", copy / MIB, "MiB/s");
            ratios[i] = rate / copy;
            cluster.removeJoiner();
        }
        Arrays.sort(ratios);
        print("transfer relative to file copy, minimum", ratios[0], "");
        print("transfer relative to file copy, median", ratios[TRANSFERS / 2], "");
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / NANOS;
    }

    private void measureInterruptedTransfer() throws InterruptedException {
        Snapshot taken = cluster.snapshotOnEachMember();
        cluster.resetTraffic();
        long heapBefore = Heap.liveBytes();
        Random random = new Random(7);
        cluster.join();
        for (int i = 1; i <= INTERRUPTIONS; i++) {
            double share = (i - random.nextDouble()) / (INTERRUPTIONS + 1);
            long goal = (long) (taken.sizeBytes() * share);
            await(() -> cluster.receivedBytes() >= goal);
            if (i % 7 == 0) {
                cluster.transferLeadership();
            } else if (i % 2 == 0) {
                cluster.restartSender();
            } else {
                cluster.restartJoiner();
            }
        }
        print("heap growth during the interrupted transfer", (Heap.liveBytes() - heapBefore) / MIB, "MiB");
        await(() -> cluster.joiner().status().lastApplied() >= taken.index());
        print("bytes sent relative to the size of the snapshot", cluster.sentBytes() / (double) taken.sizeBytes(), "");
        System.out.println(
                cluster.allStatesAreEqual() ? "all nodes have the same state" : "NODES HAVE DIFFERENT STATES");
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException(
                        "the cluster has not reached the expected state within " + TIMEOUT_SECONDS + " s");
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }
}
