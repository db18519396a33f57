package io.raftkit.system.workloads;

import io.raftkit.testkit.simulation.environment.Draw;
import java.util.random.RandomGenerator;

/**
 * The machines of a workload. All are equal, and each has a replica of each group.
 *
 * @param groups 1 for standalone nodes; hosts have more
 * @param linkBytesPerSecond the bandwidth of each direction of each link
 * @param syncMillis the mean time of a sync without its bytes; each takes 0.75 to 1.25 times that
 * @param applyMicros the time that a state machine needs for a command
 */
record Platform(
        int machines,
        int groups,
        Leaders leaders,
        int linkBytesPerSecond,
        int roundTripMillis,
        int diskBytesPerSecond,
        int syncMillis,
        int applyMicros) {
    private static final int FAST = 125_000_000;

    /** The bytes that a message or the log adds to a command, approximately. */
    private static final int OVERHEAD_BYTES = 80;

    /** Where the groups have their leaders. */
    enum Leaders {
        /** Members have no priorities, so a new leader stays. */
        ELECTED,
        /** The first machine has priority in all groups. */
        TOGETHER,
        /** Each group gives priority to another machine. */
        SPREAD
    }

    /** With a bottleneck, a few hundred commands a second are an overload, which keeps a run cheap. */
    static Platform draw(RandomGenerator random, boolean hasBottleneck) {
        int link = Draw.one(random, 12_500_000, FAST);
        int disk = Draw.one(random, 20_000_000, FAST);
        int apply = Draw.one(random, 0, 0, 200);
        if (hasBottleneck) {
            switch (random.nextInt(5)) {
                case 0, 1 -> link = Draw.one(random, 1_250_000, 1_250_000, 4_000_000);
                case 2 -> disk = Draw.one(random, 2_000_000, 5_000_000);
                default -> apply = Draw.one(random, 5_000, 10_000);
            }
        }
        int groups = Draw.one(random, 1, 1, 1, 1, 2, 4);
        return new Platform(
                Draw.one(random, 3, 3, 3, 5),
                groups,
                groups == 1 ? Leaders.ELECTED : Draw.one(random, Leaders.TOGETHER, Leaders.SPREAD),
                link,
                Draw.one(random, 1, 1, 10, 60, 120),
                disk,
                Draw.one(random, 1, 4, 4, 30, 200),
                apply);
    }

    Platform withApplyMicros(int micros) {
        return new Platform(
                machines, groups, leaders, linkBytesPerSecond, roundTripMillis, diskBytesPerSecond, syncMillis, micros);
    }

    boolean hasHosts() {
        return groups > 1;
    }

    /** The machine that leads the group when a run begins. */
    int firstLeader(int group) {
        return leaders == Leaders.SPREAD ? group % machines : 0;
    }

    /** The bandwidth of the links or the disks, whichever is lower. */
    int bytesPerSecond() {
        return Math.min(linkBytesPerSecond, diskBytesPerSecond);
    }

    /** How many commands of this size a group can serve in a second. */
    double capacity(int bytes) {
        return 1 / Math.max((double) (bytes + OVERHEAD_BYTES) / bytesPerSecond(), applyMicros / 1e6);
    }
}
