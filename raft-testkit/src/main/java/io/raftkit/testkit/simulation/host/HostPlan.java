package io.raftkit.testkit.simulation.host;

import io.raftkit.model.HostLimits;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.run.Pace;
import io.raftkit.testkit.simulation.run.RunPlan;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Everything that a seed decides about a run of hosts, before it begins.
 *
 * @param settings the groups' configuration, the network and the disks; {@code members} is the number of hosts
 * @param limits the limits of each host
 * @param mostMembers the largest number of members that a new group has
 * @param faultNanos duration of the fault phase
 * @param faults mean time between two faults of each kind that occurs
 * @param hardware faults of disks, clocks and links
 * @param pace when periods without faults and bursts of commands occur
 * @param hasStatesOnDisk whether the built-in state machine keeps its state on disk
 */
public record HostPlan(
        ClusterSettings settings,
        HostLimits limits,
        int groups,
        int mostMembers,
        long faultNanos,
        Map<Fault, Long> faults,
        HardwareFaults.Rates hardware,
        Pace pace,
        boolean hasStatesOnDisk) {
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
        LEASE,
        WIPE;

        /** Whether this kind is an administrative operation that also occurs in periods without faults. */
        boolean isOperation() {
            return this == REPLACE || this == MOVE || this == DRAIN || this == LEASE;
        }
    }

    /**
     * Draws a plan. All times are multiples of the election timeout, so that all seeds take about the same work.
     *
     * @param hosts number of hosts; 0 to draw it
     * @param groups number of groups; 0 to draw it
     */
    public static HostPlan draw(SplittableRandom random, int hosts, int groups) {
        ClusterSettings standalone = RunPlan.draw(random.split()).settings();
        int drawnHosts = random.nextInt(3, 6);
        int drawnGroups = Draw.one(random, 2, 3, 4, 6, random.nextInt(2, 21), random.nextInt(2, 21));
        int machines = hosts == 0 ? drawnHosts : hosts;
        RaftConfig config = standalone.config().toBuilder()
                .heartbeatInterval(standalone.config().electionTimeout().dividedBy(Draw.one(random, 3, 3, 3, 5)))
                .build();
        ClusterSettings settings = standalone.ofMembers(machines).with(config);
        if (random.nextBoolean()) { // often use a healthy network: on a bad one, few groups become quiet
            settings = settings.withHealthyHardware();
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
        HostLimits limits = limits(random);
        long faultNanos = random.nextLong(30, 60) * timeout;
        return new HostPlan(
                settings,
                limits,
                groups == 0 ? drawnGroups : groups,
                mostMembers,
                faultNanos,
                faults,
                HardwareFaults.Rates.draw(random.split(), timeout),
                Pace.draw(random, timeout, faultNanos),
                random.nextInt(3) == 0);
    }

    /** Raises the nodes' byte limits, where necessary, so that commands of this length are accepted. */
    public HostPlan withCommandsOf(int bytes) {
        return with(settings.withCommandsOf(bytes));
    }

    /** Replaces the settings. */
    public HostPlan with(ClusterSettings other) {
        return new HostPlan(other, limits, groups, mostMembers, faultNanos, faults, hardware, pace, hasStatesOnDisk);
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
}
