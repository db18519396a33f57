package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.model.HardState;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Votes, terms and acknowledgements are durable before the node sends them (Figure 2, "before responding to RPCs"). */
final class DurableBeforeSent implements Observer {
    /** The entry up to which each node found its state on disk at its start. A log that lost entries may end earlier. */
    private final Map<NodeId, Long> recovered = new HashMap<>();

    @Override
    public void started(NodeView node, NodeStatus status) {
        recovered.put(node.id(), status.snapshotIndex());
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (message instanceof Message.RequestVote request) {
            vote(node, request.term(), node.id());
        } else if (message instanceof Message.VoteResponse response && response.granted()) {
            vote(node, response.term(), to);
        } else if (message instanceof Message.AppendEntriesResponse response && response.success()) {
            acknowledge(node, response);
        }
        if (message instanceof Message.OfTerm ofTerm && TermNeverDecreases.isOwnTerm(ofTerm)) {
            term(node, ofTerm);
        }
    }

    private static void term(NodeView node, Message.OfTerm message) {
        long durable = node.durable().hardState().term();
        if (message.term() > durable) {
            throw new Violation(
                    "Durable Before Sent",
                    node.id() + " sent " + message + ", but only term " + durable + " was durable");
        }
    }

    private static void vote(NodeView node, long term, NodeId candidate) {
        HardState durable = node.durable().hardState();
        boolean kept =
                durable.term() > term || (durable.term() == term && Objects.equals(durable.votedFor(), candidate));
        if (!kept) {
            throw new Violation(
                    "Durable Before Sent",
                    node.id() + " voted for " + candidate + " in term " + term + ", but durable was only " + durable);
        }
    }

    private void acknowledge(NodeView node, Message.AppendEntriesResponse response) {
        LogImage durable = node.durable();
        boolean isKept =
                node.keeps(response.match()) || response.match().index() <= recovered.getOrDefault(node.id(), 0L);
        if (durable.hardState().term() == response.term() && !isKept) {
            throw new Violation(
                    "Durable Before Sent",
                    node.id() + " acknowledged " + response.match() + ", but its durable log ends with "
                            + durable.last());
        }
    }
}
