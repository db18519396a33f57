package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.ReplicaDifference;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;

/**
 * No node reports that replicas have diverged. {@link StateMachineDeterminism} finds different results of commands
 * earlier, so a report means that the state machines published different events, or is a false alarm.
 */
final class EqualChecksums implements Observer {
    @Override
    public void replicaDiffers(NodeView node, ReplicaDifference difference) {
        throw new Violation("Equal Checksums", node.id() + " reports that " + difference.description());
    }
}
