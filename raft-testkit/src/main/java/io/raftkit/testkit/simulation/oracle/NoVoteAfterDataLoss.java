package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashSet;
import java.util.Set;

/**
 * A node that lost its disk has forgotten its votes and acknowledgements. It must not vote or start an election until
 * its log or snapshot contains a configuration with the {@link Incarnation} (identity) of its new disk.
 */
final class NoVoteAfterDataLoss implements Observer {
    private final Set<NodeId> promised = new HashSet<>();
    private final Set<NodeId> forgetful = new HashSet<>();
    private final Set<Incarnation> admitted = new HashSet<>();

    /** A node that never sent a vote or an acknowledgement loses nothing, and may vote at once. */
    @Override
    public void wiped(NodeId node) {
        if (promised.contains(node)) {
            forgetful.add(node);
        }
    }

    @Override
    public void written(NodeView node, long from) {
        for (Configuration each :
                node.log().configurations().tailMap(from, true).values()) {
            admit(node, each);
        }
    }

    private void admit(NodeView node, Configuration configuration) {
        Incarnation own = node.disk().incarnation();
        configuration
                .member(node.id())
                .map(member -> member.incarnation())
                .filter(own::equals)
                .ifPresent(admitted::add);
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        boolean counts = message instanceof Message.RequestVote
                || (message instanceof Message.VoteResponse vote && vote.granted())
                || (message instanceof Message.PreVoteResponse vote && vote.granted());
        if (counts && forgetful.contains(node.id()) && !isAdmitted(node)) {
            throw new Violation(
                    "No Vote After Data Loss",
                    node.id() + " lost its disk and was not re-added, but sent " + message + " to " + to);
        }
        if (counts || message instanceof Message.AppendEntriesResponse) {
            promised.add(node.id());
        }
    }

    private boolean isAdmitted(NodeView node) {
        DiskContents.StoredSnapshot snapshot = node.disk().snapshots().peekLast();
        if (snapshot != null) {
            admit(node, snapshot.snapshot().metadata().configuration());
        }
        return admitted.contains(node.disk().incarnation());
    }
}
