package io.raftkit.bench.scenario;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Latencies;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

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
 */
@Command(
        name = "snapshot-under-load",
        description = "Measures snapshots of a large state: beside writes, alone, and interrupted.")
@SuppressWarnings("NullAway.Init") // call() sets the fields
public final class SnapshotUnderLoadCommand implements Callable<Integer> {
    private static final int SIZE = 3;
    private static final int INTERRUPTIONS = 20;
    private static final int CLIENTS = 64;
    private static final int TRANSFERS = 5;
    private static final int MILLIS_BEFORE = 20_000;
    private static final long TIMEOUT_SECONDS = 300;

    /** Few enough to be applied in a fraction of an election timeout. */
    private static final long PAGES_PER_COMMAND = 8;

    /** Total size of the no-op commands that follow those that create the state, see {@link #fill}. */
    private static final long PADDING_BYTES = 160L << 20;

    private static final int PADDING_COMMAND_BYTES = 1 << 19;

    /** Limit of the entries that the log caches on the heap. Low enough to be reached before the measurement begins. */
    private static final long TAIL_BYTES = 4L << 20;

    private static final double MIB = 1 << 20;
    private static final double NANOS = 1e9;

    @Mixin
    private Trial trial = new Trial();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "MIB",
            converter = Positive.class,
            description = "Size of the state.")
    private int mib = 256;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "LIMIT",
            converter = Positive.class,
            description = "Limit of writing and sending in MiB/s.")
    private int limitMib = 64;

    @Parameters(index = "2", arity = "0..1", paramLabel = "DIR", description = "Parent directory of the data.")
    private String dir = ScratchDirectory.PARENT;

    private final SnapshotTraffic traffic = new SnapshotTraffic();
    private LocalCluster cluster;
    private RaftConfig config;
    private long stateBytes;

    @Override
    public Integer call() throws Exception {
        stateBytes = (long) mib << 20;
        config = settings((long) limitMib << 20);
        Adapters adapters = Adapters.durable().withState(directory -> new PagesStateMachine());
        try (ScratchDirectory scratch = ScratchDirectory.in(dir);
                LocalCluster started = LocalCluster.start(
                        SIZE, scratch.path(), adapters, (id, node) -> traffic.watch(id, node, config))) {
            cluster = started;
            fill();
            cluster.remove(measureLoad().id());
            snapshotOnEachMember();
            config = settings(Long.MAX_VALUE);
            for (RaftNode node : cluster.nodes()) {
                cluster.restart(node.id());
                cluster.awaitAllApplied();
            }
            measureTransfers(scratch.path());
            return measureInterruptedTransfer() ? 0 : 1;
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
    private void fill() throws Exception {
        long pages = stateBytes / PagesStateMachine.PAGE_BYTES;
        for (long done = 0; done < pages; done += PAGES_PER_COMMAND) {
            Bytes command = PagesStateMachine.fill(done, Math.min(PAGES_PER_COMMAND, pages - done));
            cluster.ask(leader -> leader.propose(command));
        }
        for (long done = 0; done < PADDING_BYTES; done += PADDING_COMMAND_BYTES) {
            cluster.ask(leader -> leader.propose(PagesStateMachine.padding(PADDING_COMMAND_BYTES)));
        }
    }

    /**
     * Measures the clients before and during the snapshot, and returns the new node.
     *
     * <p>The heap also grows by the log store's in-memory index, because the log is not compacted meanwhile. That
     * index's size per commit is measured before the snapshot, and subtracted from the growth.
     */
    private RaftNode measureLoad() throws Exception {
        LoadGenerator load = new LoadGenerator.ClosedLoop(cluster.writes(PagesStateMachine::write), CLIENTS);
        int millis = trial.choose(MILLIS_BEFORE, 1000);
        load.run(Window.startingNow(0, millis / 2));
        long heapBefore = Heap.liveBytes();
        Latencies before = load.run(Window.startingNow(0, millis));
        double rateBefore = before.count() * 1e3 / millis;
        print("commits before the snapshot", rateBefore, "per second");
        print("commit p99 before the snapshot", p99Millis(before), "ms");
        double indexPerCommit = (Heap.liveBytes() - heapBefore) / (double) before.count();
        heapBefore = Heap.liveBytes();

        long begun = System.nanoTime();
        CompletableFuture<Snapshot> snapshot = cluster.leader().snapshot();
        Latencies during = writeUntil(load, snapshot::isDone);
        Snapshot taken = snapshot.join();
        print("writing the snapshot", taken.sizeBytes() / seconds(begun) / MIB, "MiB/s");
        long joinedAt = System.nanoTime();
        RaftNode joiner = cluster.join();
        // This thread sent no writes while it started the node.
        double paused = seconds(joinedAt);
        during.add(writeUntil(load, () -> traffic.receivedBytes() >= taken.sizeBytes()));
        print("transfer", taken.sizeBytes() / seconds(traffic.receivingSince()) / MIB, "MiB/s");
        during.add(writeUntil(load, () -> joiner.status().lastApplied() > taken.index()));
        print("joining until the snapshot is restored", seconds(joinedAt), "s");
        double rate = during.count() / (seconds(begun) - paused);
        print("commits during the snapshot", rate, "per second");
        print("commits relative to before", rate / rateBefore, "");
        print("commit p99 during the snapshot", p99Millis(during), "ms");
        print("commit p99 relative to before", p99Millis(during) / p99Millis(before), "");
        double growth = Heap.liveBytes() - heapBefore;
        double index = indexPerCommit * during.count() * (SIZE + 1) / SIZE;
        print("heap growth, after garbage collection", growth / MIB, "MiB");
        print("heap growth without the index of the log", (growth - index) / MIB, "MiB");
        return joiner;
    }

    private static Latencies writeUntil(LoadGenerator load, BooleanSupplier isDone) {
        Latencies latencies = load.run(Window.startingNow(0, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS)), isDone);
        if (!isDone.getAsBoolean()) {
            throw new IllegalStateException("the snapshot has not been completed after " + TIMEOUT_SECONDS + " s");
        }
        return latencies;
    }

    private static double p99Millis(Latencies latencies) {
        return latencies.fromIntended().getValueAtPercentile(99) / 1e6;
    }

    /** Takes a snapshot of the same state on each member, so that any of them can send it. */
    private Snapshot snapshotOnEachMember() throws InterruptedException {
        cluster.awaitAllApplied();
        List<CompletableFuture<Snapshot>> begun =
                cluster.nodes().stream().map(RaftNode::snapshot).toList();
        List<Snapshot> taken =
                begun.stream().map(CompletableFuture::join).distinct().toList();
        if (taken.size() > 1) {
            throw new IllegalStateException("the nodes have different snapshots: " + taken);
        }
        return taken.getFirst();
    }

    /** Measures snapshot transfers and file copies alternately, because the speed of a disk changes over time. */
    private void measureTransfers(Path scratch) throws Exception {
        Snapshot taken = snapshotOnEachMember();
        double[] ratios = new double[trial.choose(TRANSFERS, 1)];
        for (int i = 0; i < ratios.length; i++) {
            double copy = TcpFileCopy.bytesPerSecond(scratch, stateBytes);
            traffic.reset();
            long begun = System.nanoTime();
            RaftNode joiner = cluster.join();
            cluster.await("the transfer", () -> joiner.status().snapshotIndex() >= taken.index());
            double rate = taken.sizeBytes() / seconds(traffic.receivingSince());
            cluster.await("the restore", () -> joiner.status().lastApplied() >= taken.index());
            print("joining until restored, without clients and limit", seconds(begun), "s");
            print("transfer", rate / MIB, "MiB/s");
            print("file copy over TCP", copy / MIB, "MiB/s");
            ratios[i] = rate / copy;
            cluster.remove(joiner.id());
        }
        print("transfer relative to file copy, minimum", Turns.quantile(ratios, 0), "");
        print("transfer relative to file copy, median", Turns.quantile(ratios, 0.5), "");
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / NANOS;
    }

    /** Interrupts a snapshot transfer repeatedly, and returns whether all nodes have the same state afterwards. */
    private boolean measureInterruptedTransfer() throws Exception {
        Snapshot taken = snapshotOnEachMember();
        traffic.reset();
        long heapBefore = Heap.liveBytes();
        Random random = new Random(7);
        NodeId joiner = cluster.join().id();
        for (int i = 1; i <= INTERRUPTIONS; i++) {
            long goal = (long) (taken.sizeBytes() * (i - random.nextDouble()) / (INTERRUPTIONS + 1));
            cluster.await("the transfer", () -> traffic.receivedBytes() >= goal);
            if (i % 7 == 0) {
                RaftNode old = cluster.leader();
                cluster.await(
                        "another leader",
                        () -> !cluster.leader().id().equals(old.id())
                                || old.administration()
                                        .transferLeadership()
                                        .handle((done, failure) -> failure == null)
                                        .join());
            } else {
                cluster.restart(i % 2 == 0 ? traffic.sender() : joiner);
            }
        }
        print("heap growth during the interrupted transfer", (Heap.liveBytes() - heapBefore) / MIB, "MiB");
        cluster.awaitAllApplied();
        print("bytes sent relative to the size of the snapshot", traffic.sentBytes() / (double) taken.sizeBytes(), "");
        boolean isSame = cluster.nodes().stream()
                        .map(node -> node.query(Bytes.EMPTY, Consistency.LOCAL).join())
                        .distinct()
                        .count()
                == 1;
        System.out.println(isSame ? "all nodes have the same state" : "NODES HAVE DIFFERENT STATES");
        return isSame;
    }
}
