package io.raftkit.testkit.simulation.run;

import io.raftkit.model.NodeId;

/** How strong the reasons are that a node should not lead, in ascending order. */
enum Unfitness {
    NONE,
    /** The node reports that it differs from other members. It may lead until a majority contradicts it. */
    POSSIBLE,
    /** A majority contradicts the node, or the node rebuilds its state. */
    CERTAIN;

    static Unfitness of(NodeId node, String healthReason, boolean isContradicted) {
        if (isContradicted
                || healthReason.contains(" is outvoted, so it is not ready")
                || healthReason.contains(" is rebuilding its state")) {
            return CERTAIN;
        }
        return healthReason.contains(node + " differs from ") ? POSSIBLE : NONE;
    }

    /** Whether the change from {@code before} to this value explains why a leader has handed over. */
    boolean exceeds(Unfitness before) {
        return compareTo(before) > 0;
    }
}
