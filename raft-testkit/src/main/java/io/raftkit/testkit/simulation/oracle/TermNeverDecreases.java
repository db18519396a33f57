package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;

/** A node never restarts in an earlier term than the last one that it sent to other nodes. */
final class TermNeverDecreases implements Observer {
    private final Map<NodeId, Long> named = new HashMap<>();

    /** The messages of a pre-vote name a future term that the node has not entered. */
    static boolean isOwnTerm(Message.OfTerm message) {
        return !(message instanceof Message.RequestPreVote)
                && !(message instanceof Message.PreVoteResponse response && response.granted());
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (message instanceof Message.OfTerm ofTerm && isOwnTerm(ofTerm)) {
            named.merge(node.id(), ofTerm.term(), Math::max);
        }
    }

    @Override
    public void wiped(NodeId node) {
        named.remove(node);
    }

    @Override
    public void lostWrites(NodeView before, NodeView after) {
        long kept = after.durable().hardState().term();
        if (kept < before.durable().hardState().term()) {
            named.computeIfPresent(after.id(), (node, term) -> Math.min(term, kept));
        }
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        long term = named.getOrDefault(node.id(), 0L);
        if (status.term() < term) {
            throw new Violation(
                    "Term Never Decreases",
                    node.id() + " restarted in term " + status.term() + " after it had sent messages of term " + term);
        }
    }
}
