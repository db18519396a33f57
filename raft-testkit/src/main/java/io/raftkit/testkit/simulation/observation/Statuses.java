package io.raftkit.testkit.simulation.observation;

import io.raftkit.model.NodeStatus;
import java.util.Objects;

/** Compares the statuses of a node. */
public final class Statuses {
    private Statuses() {}

    /**
     * Whether two statuses are equal. This is written out because it runs after every event, where the generated
     * {@code equals} would take a fifth of a simulation's time.
     */
    public static boolean isSame(NodeStatus one, NodeStatus other) {
        return one.lastApplied() == other.lastApplied()
                && one.commitIndex() == other.commitIndex()
                && one.lastIndex() == other.lastIndex()
                && one.firstIndex() == other.firstIndex()
                && one.snapshotIndex() == other.snapshotIndex()
                && one.term() == other.term()
                && one.role() == other.role()
                && Objects.equals(one.leader(), other.leader())
                && one.configurationIndex() == other.configurationIndex()
                && Objects.equals(one.configuration(), other.configuration());
    }
}
