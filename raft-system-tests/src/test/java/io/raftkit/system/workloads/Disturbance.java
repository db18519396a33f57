package io.raftkit.system.workloads;

/** An event that a cluster meets once, during its light load. "The leader" is that of the first group. */
sealed interface Disturbance {
    /** How long the cause lasts. Its backlog may last longer. */
    int millis();

    /** A disturbance that adds a load. */
    sealed interface WithLoad extends Disturbance {
        Load load();
    }

    /** A further load, which may exceed the capacity. */
    record Surge(Load load, int millis) implements WithLoad {}

    /** One batch for a slow state machine, so long before the lock holders renew their sessions. */
    record Burst(Load load, int leadMillis) implements WithLoad {
        @Override
        public int millis() {
            return 0;
        }
    }

    /** The last machine, which has no callers, is cut off. The load lasts until it has caught up again. */
    record Absence(Load load, int millis) implements WithLoad {}

    /** No sync ends, on the leader's disk or on all disks. */
    record DiskStall(boolean isOnlyAtLeader, int millis) implements Disturbance {}

    /** The next command takes this long in each state machine of the first group. */
    record SlowCommand(int millis) implements Disturbance {}

    /** The leader's machine loses all messages that it sends or should receive. */
    record Isolation(int millis) implements Disturbance {}

    /** The leader transfers its leadership. */
    record Handover() implements Disturbance {
        @Override
        public int millis() {
            return 0;
        }
    }
}
