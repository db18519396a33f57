package io.raftkit.system.planted;

import static io.raftkit.system.planted.HostSeedRunner.SEGMENT_BYTES;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.spi.LogStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.host.StateInFile;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Three simulated voters on a shipped log, which fills a disk of fixed size on one or all of them. In each round,
 * clients write more than that disk holds, while it stalls, its node crashes, or another voter goes down. Nobody frees
 * space, yet writes must resume before that voter returns. States have a disk of their own.
 *
 * <p>In one of four seeds, snapshots share the disks of all logs. Sizes are those of the manual, with a segment for
 * 64 MiB. Such a run begins with steady writes, which must cause neither a refusal nor an alarm.
 *
 * <p>At the end, another program fills one disk for good, and the leadership changes in several ways. Writes must
 * resume soon after each, because a majority has room.
 *
 * <p>No compaction can free uncommitted entries, so each disk holds {@code maxUncommittedBytes} and three segments.
 */
final class SmallDiskRun {
    private static final int ROUNDS = 4;

    /** Compaction often keeps up, so a run goes on until a disk has been full while a voter was down. */
    private static final int MAX_ROUNDS = 12;

    private static final int BURSTS = 40;
    private static final int MAX_TIMEOUTS = 300;
    private static final int LEADER_CHANGES = 5;
    private static final int AVERAGE_WRITE_BYTES = 300;
    private static final long STEADY_SEGMENT_NANOS = 6_400_000_000L;

    /** Enough for split votes, an election that the full node wins, and its handover. */
    private static final int MAX_TIMEOUTS_WITH_ROOM = 10;

    private final SplittableRandom random;
    private final boolean isShared;
    private final boolean isStateOnDisk;
    private final SimulatedCluster cluster;
    private final List<SimulatedNode> nodes;
    private final SimulatedNode small;

    /** The size of a snapshot on the disk of the log; 0 if snapshots have a disk of their own. */
    private final int stateBytes;

    private Path lastOpened = Path.of("");
    private boolean wasFullWithoutVoter;

    SmallDiskRun(long seed) {
        random = new SplittableRandom(seed);
        isShared = random.nextBoolean();
        stateBytes = seed % 4 == 2 ? random.nextInt(2 * SEGMENT_BYTES, 5 * SEGMENT_BYTES) : 0;
        isStateOnDisk = stateBytes == 0 && random.nextInt(3) == 0;
        ClusterSettings healthy = ClusterSettings.healthy(3);
        RaftConfig config = healthy.config().toBuilder()
                .maxCommandBytes(SEGMENT_BYTES / 8)
                .maxBatchBytes(SEGMENT_BYTES / 4)
                .maxInFlightBytes(Draw.one(random, 1L, 4L, 16L) * SEGMENT_BYTES)
                .maxUncommittedBytes(SEGMENT_BYTES)
                .snapshotGrowth(0)
                .snapshotEntries(Draw.one(random, 50, 100_000))
                .trailingEntries(Draw.one(random, 0, 10_000))
                .build();
        if (stateBytes > 0) {
            config = config.toBuilder()
                    .snapshotGrowth(Draw.one(random, 0, 4))
                    .snapshotEntries(100_000)
                    .snapshotLogBytes(Draw.one(random, 4L, 100L) * SEGMENT_BYTES)
                    .trailingBytes(SEGMENT_BYTES)
                    .build();
        }
        String replay = "mvn -pl raft-system-tests -am test -Dtest=SmallDiskSimulationTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.seeds=1 -Draftkit.from=" + seed;
        cluster = new SimulatedCluster(
                seed, healthy.with(config), system(), FaultSchedule.everything(), replay, random.split());
        nodes = List.copyOf(cluster.nodes());
        small = nodes.get(0);
        for (SimulatedNode node : random.nextInt(4) == 0 ? nodes : List.of(small)) {
            node.faults().limitLog(random.nextLong(4, 7) * SEGMENT_BYTES + SEGMENT_BYTES / 2);
        }
        if (stateBytes > 0) {
            nodes.forEach(node -> node.faults().limitLog(volumeBytes()));
        }
    }

    private long volumeBytes() {
        return 5L * stateBytes / 2 + (isShared ? 640 : 400) * SEGMENT_BYTES / 64;
    }

    private SystemUnderTest system() {
        SystemUnderTest onHeap = SystemUnderTest.standard().withStores(this::openLog);
        if (stateBytes > 0) {
            return onHeap.withExtension(new SnapshotsBesideLog(stateBytes, () -> lastOpened));
        }
        return isStateOnDisk
                ? onHeap.withMachines(directory -> new StateInFile(
                        onHeap.machines().apply(directory), directory, Draw.one(random, 20, 1000, 1000)))
                : onHeap;
    }

    private LogStore openLog(Path directory) {
        lastOpened = directory;
        MapDbOptions options = HostSeedRunner.options(directory);
        return isShared
                ? new SoleReplica(MapDbSharedLog.open(directory, options), random.split())
                : MapDbLogStore.open(directory, options);
    }

    /** Runs all rounds. Returns whether the small disk was ever full while another voter was down. */
    boolean run() {
        cluster.start();
        requireWrites();
        if (stateBytes > 0) {
            writeSteadily();
        }
        for (int round = 0; round < (wasFullWithoutVoter ? ROUNDS : MAX_ROUNDS); round++) {
            fillDisk();
            requireWrites();
            nodes.forEach(SimulatedNode::start);
            requireWrites();
        }
        boolean wasFullInARound = wasFullWithoutVoter;
        fillDiskForGood();
        for (int i = 0; i < LEADER_CHANGES; i++) {
            nodes.stream().filter(SimulatedNode::isLeading).findFirst().ifPresent(this::changeLeader);
            pass(2 * cluster.timeout());
            nodes.forEach(SimulatedNode::start);
            requireWriteByMajority();
        }
        return wasFullInARound;
    }

    /** Writes each disk three times over, at the equivalent of 10 MiB/s. One voter is stopped for the second time. */
    private void writeSteadily() {
        for (SimulatedNode node : nodes) {
            var _ = node.raft().orElseThrow().snapshot(); // this state is large without any log
        }
        pass(cluster.timeout());
        long commands = volumeBytes() / AVERAGE_WRITE_BYTES;
        for (long i = 0; i < 3 * commands; i++) {
            if (i == commands) {
                small.stop();
            } else if (i == 2 * commands) {
                small.start();
            }
            propose(() -> {});
            pass(STEADY_SEGMENT_NANOS * AVERAGE_WRITE_BYTES / SEGMENT_BYTES);
            nodes.forEach(this::requireSpace);
        }
    }

    private void requireSpace(SimulatedNode node) {
        List<Risk> alarms = node.raft().stream()
                .flatMap(raft -> raft.risks().stream())
                .filter(risk -> risk.kind().isAlarm() && risk.kind() != Risk.Kind.VOTER_GONE)
                .toList();
        if (isFull(node) || !alarms.isEmpty()) {
            throw cluster.failure("Steady State Fits", describe(node) + " " + alarms, null);
        }
    }

    /** Stops writing at the first report, so that the last segment still has room for the node to win elections. */
    private void fillDiskForGood() {
        nodes.forEach(node -> node.faults().limitLog(Long.MAX_VALUE));
        small.faults().fill(Long.MAX_VALUE);
        for (int i = 0; i < 10 * BURSTS && !isFull(small); i++) {
            requireWriteByMajority();
        }
    }

    private void changeLeader(SimulatedNode leader) {
        NodeStatus status = leader.status().orElseThrow();
        Configuration members = status.configuration();
        switch (random.nextInt(5)) {
            case 0 -> cluster.adminRequests().transfer(leader, null);
            case 1 -> cluster.adminRequests().transfer(leader, small.id());
            case 2 -> leader.stop();
            case 3 -> cluster.crash(leader.id());
            default -> {
                Configuration preferringFull =
                        members.with(members.member(small.id()).orElseThrow().withPriority(1));
                cluster.adminRequests().change(leader, preferringFull, status.configurationIndex());
            }
        }
    }

    private void requireWriteByMajority() {
        AtomicBoolean isAcknowledged = new AtomicBoolean();
        for (int i = 0; i < MAX_TIMEOUTS_WITH_ROOM; i++) {
            propose(() -> isAcknowledged.set(true));
            if (cluster.run(cluster.time().now() + cluster.timeout(), isAcknowledged::get)) {
                return;
            }
        }
        throw cluster.failure(
                "Majority With Room Writes",
                "writes did not resume: "
                        + nodes.stream().map(SmallDiskRun::describe).toList(),
                null);
    }

    private void fillDisk() {
        SimulatedNode other = nodes.get(random.nextInt(1, 3));
        int downAt = random.nextInt(3 * BURSTS / 2);
        int stallAt = random.nextInt(BURSTS);
        int crashAt = random.nextInt(4 * BURSTS);
        for (int burst = 0; burst < BURSTS; burst++) {
            if (burst == downAt) {
                cluster.crash(other.id());
            }
            if (burst == stallAt) {
                small.faults().hang(cluster.time().now() + random.nextLong(2 * cluster.timeout()));
            }
            if (burst == crashAt) {
                cluster.crash(small.id());
                small.start();
            }
            for (int i = random.nextInt(12); i > 0; i--) {
                propose(() -> {});
            }
            pass(random.nextLong(cluster.timeout() / 10));
        }
    }

    private void propose(Runnable acknowledged) {
        Bytes command = Bytes.wrap(new byte[random.nextInt(400)]);
        nodes.stream()
                .filter(SimulatedNode::isLeading)
                .forEach(leader -> cluster.propose(leader, command, request -> {
                    if (request.failure() == null) {
                        acknowledged.run();
                    }
                }));
    }

    private void pass(long nanos) {
        cluster.run(cluster.time().now() + nanos, () -> {
            wasFullWithoutVoter =
                    wasFullWithoutVoter || (!nodes.stream().allMatch(SimulatedNode::isUp) && isFull(small));
            return false;
        });
    }

    private static boolean isFull(SimulatedNode node) {
        return node.raft()
                .filter(raft -> raft.health().cause() == NodeHealth.Cause.LOG_DISK_FULL)
                .isPresent();
    }

    /** Waits until a new command is acknowledged, and all running nodes have written and applied it. */
    private void requireWrites() {
        AtomicBoolean isAcknowledged = new AtomicBoolean();
        List<SimulatedNode> running = nodes.stream().filter(SimulatedNode::isUp).toList();
        for (int i = 0; i < MAX_TIMEOUTS; i++) {
            if (!isAcknowledged.get()) {
                propose(() -> isAcknowledged.set(true));
            }
            pass(cluster.timeout());
            if (isAcknowledged.get() && running.stream().allMatch(this::hasCaughtUp)) {
                return;
            }
        }
        throw cluster.failure(
                "Full Log Recovers",
                "writes did not resume (shared log: " + isShared + ", state on disk: " + isStateOnDisk + "): "
                        + running.stream().map(SmallDiskRun::describe).toList(),
                null);
    }

    private boolean hasCaughtUp(SimulatedNode node) {
        long committed = cluster.oracles().committedLog().lastIndex();
        return node.view().durable().last().index() >= committed
                && node.status()
                        .filter(status -> status.lastApplied() >= committed)
                        .isPresent()
                && !isFull(node);
    }

    private static String describe(SimulatedNode node) {
        return node.id() + (isFull(node) ? " is full, and" : "") + " has written "
                + node.view().durable().last() + " of " + node.view().log().last() + ": "
                + node.status().orElse(null);
    }
}
