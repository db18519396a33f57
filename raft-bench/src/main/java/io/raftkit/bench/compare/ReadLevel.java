package io.raftkit.bench.compare;

/** How a read is protected against stale data from a deposed leader. */
public enum ReadLevel {
    /** A majority confirms the leader after the read has arrived (diss. 6.4). */
    LINEARIZABLE,

    /** The leader relies on its lease, and so on the members' clocks (diss. 6.4.1). */
    LEASE,

    /** No protection: the read returns what this member has applied, and is not linearizable. */
    LOCAL
}
