package io.raftkit.testkit.simulation.oracle;

import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;

/** A durable state machine never saves a state that is ahead of its node's durable log and snapshots. */
final class StateBehindLog implements Observer {
    @Override
    public void stateCommitted(NodeView node, long index) {
        boolean isInSnapshot = !node.disk().snapshots().isEmpty()
                && node.disk().snapshots().getLast().snapshot().index() >= index;
        if (index > node.durable().last().index() && !isInSnapshot) {
            throw new Violation(
                    "State Behind Log",
                    node.id() + " commits its state up to " + index + ", but its log is durable only up to "
                            + node.durable().last());
        }
    }
}
