package io.raftkit.system.matrix;

import io.raftkit.RaftAccess;

/** Uses one state machine, and remembers what it must contain. */
interface Workload {
    /** Writes, checks the answers, and returns when the cluster has ended the sessions that were used. */
    void write(RaftAccess all);

    /** Writes something whose timer is still pending when this returns, unless the machine is busy. */
    default void setTimer(RaftAccess all) {}

    /** Checks that the replica at each running node contains exactly what was written. */
    void checkReplicas();
}
