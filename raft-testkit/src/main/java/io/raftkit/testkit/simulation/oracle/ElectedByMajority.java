package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A leader received votes from a majority in its term (§5.2); in a joint configuration, from a majority of each half.
 */
final class ElectedByMajority implements Observer {
    private record Candidacy(long term, NodeId candidate) {}

    private final Map<Candidacy, Set<NodeId>> votes = new HashMap<>();

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (message instanceof Message.VoteResponse response && response.granted()) {
            votes.computeIfAbsent(new Candidacy(response.term(), to), any -> new HashSet<>())
                    .add(node.id());
        }
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        boolean elected = after.isLeader() && !(before.isLeader() && before.term() == after.term());
        if (!elected) {
            return;
        }
        Set<NodeId> given = new HashSet<>(votes.getOrDefault(new Candidacy(after.term(), node.id()), Set.of()));
        given.add(node.id());
        Configuration configuration = after.configuration();
        if (!isMajority(given, configuration.voters()) || !isMajority(given, configuration.outgoingVoters())) {
            throw new Violation(
                    "Elected by Majority",
                    node.id() + " leads term " + after.term() + " with votes only from " + given + " in "
                            + configuration);
        }
    }

    /**
     * Whether a majority of {@code voters} has voted. True for an empty set, which is the outgoing half of a
     * configuration that is not joint.
     */
    private static boolean isMajority(Set<NodeId> given, Set<NodeId> voters) {
        long votes = voters.stream().filter(given::contains).count();
        return voters.isEmpty() || 2 * votes > voters.size();
    }
}
