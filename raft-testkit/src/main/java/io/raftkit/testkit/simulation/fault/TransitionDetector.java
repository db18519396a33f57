package io.raftkit.testkit.simulation.fault;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.function.Consumer;

/**
 * Detects nodes in transition: they vote, hand over leadership, win an election, commit for the first time in their
 * term, truncate their log, change a configuration, or take or install a snapshot.
 */
public final class TransitionDetector implements Observer {
    private final Consumer<NodeId> listener;
    private boolean truncating;

    /** Passes a node's id to {@code listener} whenever it votes, wins an election or makes a similar transition. */
    public TransitionDetector(Consumer<NodeId> listener) {
        this.listener = listener;
    }

    private void now(NodeView node) {
        listener.accept(node.id());
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        boolean votes = message instanceof Message.VoteResponse response && response.granted();
        if (votes || message instanceof Message.TimeoutNow) {
            now(node);
        }
    }

    @Override
    public void writing(NodeView node, LogWrite write) {
        truncating = write.truncateAfter() < node.log().last().index();
    }

    /**
     * Reports truncations and new configurations. A joint configuration is reported twice, which makes a fault at that
     * moment more likely.
     */
    @Override
    public void written(NodeView node, long from) {
        if (truncating) {
            now(node);
        }
        for (Configuration each :
                node.log().configurations().tailMap(from, true).values()) {
            now(node);
            if (each.isJoint()) {
                now(node);
            }
        }
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        boolean elected = after.isLeader() && !before.isLeader();
        boolean committedFirst = CriticalEventDetector.isFirstCommit(node, before, after);
        boolean snapshot = after.snapshotIndex() != before.snapshotIndex();
        boolean configured = !node.log()
                .configurations()
                .subMap(before.commitIndex(), false, Math.max(before.commitIndex(), after.commitIndex()), true)
                .isEmpty();
        if (elected || committedFirst || snapshot || configured) {
            now(node);
        }
    }
}
