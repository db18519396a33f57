package io.raftkit.system.swarm;

/** How a replica has got a state. */
enum StateOrigin {
    /** It has applied a command, or read a state that it had saved itself. */
    OWN,

    /** It lagged behind the log of a leader, which has offered it this snapshot. */
    LEADER,

    /** It has fetched a snapshot without advice: after corruption, for an upgrade, or for {@link Rebuilds}. */
    FETCHED,

    /** The operator has rebuilt it after a {@link DataComparison}. */
    ADVICE
}
