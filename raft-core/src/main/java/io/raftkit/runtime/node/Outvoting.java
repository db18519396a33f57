package io.raftkit.runtime.node;

/**
 * What it takes for a majority of the voters to outvote this node, that is, to mark its state as wrong: see
 * {@code RaftNodeBuilder.outvoteReplicas}. The order of the constants is stored in the log.
 */
public enum Outvoting {
    /** Different results are only reported, and the states are not compared. */
    NEVER,
    /** The states must be proven different. */
    BY_STATES,
    /** Different results are enough, unless the states are proven equal. */
    BY_RESULTS
}
