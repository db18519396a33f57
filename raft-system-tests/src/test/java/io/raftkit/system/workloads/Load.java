package io.raftkit.system.workloads;

/** A stream of equal commands for one group. */
record Load(int group, Place place, Caller caller, int bytes, Rhythm rhythm) {
    /** Where the callers are. They follow a change of the leader, so that twins with different leaders are equal. */
    enum Place {
        LEADER,
        FOLLOWER,
        EVERYWHERE
    }

    /** How a command is proposed. */
    enum Caller {
        PLAIN,
        /** By a session of this load, without a deadline. */
        SESSION,
        /** By a session of this load, with a deadline of 10 s. */
        SESSION_WITH_DEADLINE,
        /** By the session of 10 s that each replica has, as if it held a lock. */
        LOCK_HOLDER
    }

    /** When commands are proposed. */
    sealed interface Rhythm {}

    /** At independent random times. */
    record Poisson(int perSecond) implements Rhythm {}

    /** Many commands at once, at regular times. */
    record Batches(int commands, int everyMillis) implements Rhythm {}

    /** Each caller proposes its next command when the last one has succeeded, or 0.1 s after it has failed. */
    record ClosedLoop(int callers) implements Rhythm {}
}
