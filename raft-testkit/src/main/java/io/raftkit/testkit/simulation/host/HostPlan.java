package io.raftkit.testkit.simulation.host;

import io.raftkit.model.HostLimits;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.run.RunPlan;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Everything that a seed decides about a run of hosts, before it begins.
 *
 * @param settings the groups' configuration, the network and the disks; {@code members} is the number of hosts
 * @param limits those of each host
 * @param mostMembers the largest number of members that a new group has
 * @param faultNanos duration of the fault phase
 * @param faults mean time between two faults of each kind that occurs
 */
public record HostPlan(
        ClusterSettings settings,
        HostLimits limits,
        int groups,
        int mostMembers,
        long faultNanos,
        Map<Fault, Long> faults) {
    /** The kinds of faults, and of operations that disturb groups. */
    enum Fault {
        CRASH,
        PAUSE,
        PARTITION,
        DISCONNECT,
        HANG,
        CLOSE,
        FAIL,
        REPLACE,
        RECREATE,
        MOVE,
        DRAIN,
        LEASE
    }

    /**
     * Draws a plan. All times are multiples of the election timeout, so that all seeds take about the same work.
     *
     * @param hosts number of hosts; 0 to draw it
     * @param groups number of groups; 0 to draw it
     */
    public static HostPlan draw(SplittableRandom random, int hosts, int groups) {
        ClusterSettings lone = RunPlan.draw(random.split()).settings();
        int drawnHosts = random.nextInt(3, 6);
        int drawnGroups = Draw.one(random, 2, 3, 4, 6, random.nextInt(2, 21), random.nextInt(2, 21));
        int machines = hosts == 0 ? drawnHosts : hosts;
        RaftConfig config = lone.config().toBuilder()
                .heartbeatInterval(lone.config().electionTimeout().dividedBy(Draw.one(random, 3, 3, 3, 5)))
                .build();
        ClusterSettings settings = lone.ofMembers(machines).with(config);
        if (random.nextBoolean()) { // few groups fall quiet on a bad network
            settings = healthy(settings);
        }
        long timeout = settings.electionTimeout();
        Map<Fault, Long> faults = new EnumMap<>(Fault.class);
        for (Fault fault : Fault.values()) {
            long interval = Draw.zeroOrOneOf(random, 4 * timeout, 10 * timeout, 25 * timeout);
            if (interval > 0) {
                faults.put(fault, interval);
            }
        }
        int mostMembers = machines > 3 && random.nextBoolean() ? machines - 1 : machines;
        return new HostPlan(
                settings,
                limits(random),
                groups == 0 ? drawnGroups : groups,
                mostMembers,
                random.nextLong(25, 55) * timeout,
                faults);
    }

    /** Allows commands of this length. */
    public HostPlan withCommandsOf(int bytes) {
        return new HostPlan(settings.withCommandsOf(bytes), limits, groups, mostMembers, faultNanos, faults);
    }

    private static HostLimits limits(SplittableRandom random) {
        HostLimits usual = HostLimits.DEFAULTS;
        return HostLimits.builder()
                .memoryBytes(Draw.one(random, 1L << 16, usual.memoryBytes()))
                .maxInFlightBytes(Draw.one(random, 1L << 13, usual.maxInFlightBytes()))
                .maxSnapshots(Draw.one(random, 1, usual.maxSnapshots()))
                .snapshotBytesPerSecond(Draw.one(random, 100_000L, usual.snapshotBytesPerSecond()))
                .build();
    }

    /** Replaces network and disks by healthy ones. As the codec is slow, only the seeds that have drawn it use it. */
    static ClusterSettings healthy(ClusterSettings drawn) {
        ClusterSettings good = drawn.withHealthyHardware();
        SimulatedNetwork.Conditions network = new SimulatedNetwork.Conditions(
                good.network().minDelayNanos(),
                good.network().meanDelayNanos(),
                0,
                0,
                0,
                0,
                drawn.network().encoded());
        return new ClusterSettings(
                good.members(), 0, good.config(), network, good.disk(), good.jitterNanos(), good.drift());
    }
}
