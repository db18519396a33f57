package io.raftkit.testkit.simulation.cluster;

import io.raftkit.model.RaftConfig;
import io.raftkit.spi.SnapshotPolicy;
import io.raftkit.testkit.simulation.environment.DiskConditions;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of a simulated cluster.
 *
 * @param members number of initial members
 * @param spares number of additional nodes, which may join later
 * @param config configuration of each node
 * @param jitterNanos largest delay of a task on an event loop
 * @param drift largest relative error of the monotonic clocks; 0.01 is 1 %
 */
public record ClusterSettings(
        int members,
        int spares,
        RaftConfig config,
        SimulatedNetwork.Conditions network,
        DiskConditions disk,
        long jitterNanos,
        double drift) {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;
    private static final SimulatedNetwork.Conditions HEALTHY_NETWORK =
            new SimulatedNetwork.Conditions(100 * MICRO, MILLI, 0, 0, 0, 0, true);
    private static final DiskConditions HEALTHY_DISK = new DiskConditions(MILLI / 2, 0, 0, 0, 2);

    /** The bytes reserved for the headers that the simulator and a session add to a command. */
    private static final int COMMAND_HEADERS = 56;

    /** Returns settings with a fast network, fast disks, exact clocks and no losses. */
    public static ClusterSettings healthy(int members) {
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(200))
                .heartbeatInterval(Duration.ofMillis(20))
                .requestTimeout(Duration.ofSeconds(2))
                .build();
        return new ClusterSettings(members, 0, config, HEALTHY_NETWORK, HEALTHY_DISK, 10 * MICRO, 0);
    }

    /** Replaces the configuration of the nodes. */
    public ClusterSettings with(RaftConfig other) {
        return new ClusterSettings(members, spares, other, network, disk, jitterNanos, drift);
    }

    /** Raises the nodes' byte limits, where necessary, so that a user's command of this length is accepted. */
    public ClusterSettings withCommandsOf(int bytes) {
        int longest = Math.max(config.maxCommandBytes(), bytes + COMMAND_HEADERS);
        return with(config.toBuilder()
                .maxCommandBytes(longest)
                .maxUncommittedBytes(Math.max(config.maxUncommittedBytes(), longest))
                .maxPendingBytes(Math.max(config.maxPendingBytes(), longest))
                .build());
    }

    /**
     * Raises the size of snapshot chunks to at least 8 KiB. Smaller chunks are only practical for a state of a few
     * hundred bytes, because the simulated network reorders chunks, and the receiver must then request them again.
     */
    public ClusterSettings withLargeSnapshots() {
        int chunk = Math.max(config.snapshotChunkBytes(), 1 << 13);
        return with(config.toBuilder()
                .snapshotChunkBytes(chunk)
                .snapshotWindowBytes(Math.max(config.snapshotWindowBytes(), chunk))
                .build());
    }

    /** Replaces the number of initial members. */
    public ClusterSettings ofMembers(int number) {
        return new ClusterSettings(number, spares, config, network, disk, jitterNanos, drift);
    }

    /**
     * Replaces network and disks by healthy ones. Whether messages pass through the codec stays as it is: encoding is
     * slow, so only some seeds enable it.
     */
    public ClusterSettings withHealthyHardware() {
        var lossless = new SimulatedNetwork.Conditions(100 * MICRO, MILLI, 0, 0, 0, 0, network.encoded());
        return new ClusterSettings(members, spares, config, lossless, HEALTHY_DISK, jitterNanos, drift);
    }

    /**
     * Returns the settings for a period without faults: messages arrive in their order, as over a connection, and disks
     * are fast.
     */
    public ClusterSettings withCalmHardware() {
        var ordered = new SimulatedNetwork.Conditions(100 * MICRO, 0, 0, 0, 0, 0, false);
        var fast = new DiskConditions(0, 0, 0, disk.lazyCompaction(), disk.snapshotsKept());
        return new ClusterSettings(members, spares, config, ordered, fast, jitterNanos, drift);
    }

    /**
     * The policy that takes snapshots at fixed intervals, even of a {@code DurableStateMachine}. Empty if the nodes
     * follow their default schedule.
     */
    public Optional<SnapshotPolicy> snapshotPolicy() {
        return config.snapshotGrowth() > 0 ? Optional.empty() : Optional.of(SnapshotPolicy.of(config));
    }

    /** Replaces the number of nodes that may join later, and the clock drift. */
    public ClusterSettings with(int moreMachines, double otherDrift) {
        return new ClusterSettings(members, moreMachines, config, network, disk, jitterNanos, otherDrift);
    }

    /** The election timeout in nanoseconds. */
    public long electionTimeout() {
        return config.electionTimeout().toNanos();
    }
}
