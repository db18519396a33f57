package io.raftkit.testkit.cluster;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The nodes that run and are not isolated, each with its status at one moment. */
final class Connected {
    private final List<RaftNode> nodes;
    private final List<NodeStatus> statuses;

    Connected(List<RaftNode> nodes) {
        this.nodes = nodes;
        this.statuses = nodes.stream().map(RaftNode::status).toList();
    }

    RaftNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    /**
     * Whether these nodes might elect a leader: they are a majority of the voters in the configuration of at least one
     * of them, or one of them has no configuration yet.
     */
    boolean mayElect() {
        return statuses.stream()
                .map(status -> status.configuration().voters())
                .anyMatch(voters -> voters.isEmpty() || isMajorityOf(voters));
    }

    private boolean isMajorityOf(Set<NodeId> voters) {
        return 2 * statuses.stream().filter(each -> voters.contains(each.id())).count() > voters.size();
    }

    /**
     * The leader that has a connected majority and that all connected members follow; empty if there is none. Members
     * with an empty log are ignored, because they know no leader yet.
     */
    Optional<NodeStatus> leader() {
        return statuses.stream()
                .filter(status ->
                        status.isLeader() && isMajorityOf(status.configuration().voters()))
                .filter(leader -> membersOf(leader)
                        .allMatch(member -> member.role() == ServerRole.NEWCOMER || follows(member, leader)))
                .findFirst();
    }

    private static boolean follows(NodeStatus member, NodeStatus leader) {
        return member.term() == leader.term() && leader.id().equals(member.leader());
    }

    boolean membersHaveApplied(NodeStatus leader, long index) {
        return membersOf(leader).allMatch(member -> member.lastApplied() >= index);
    }

    private Stream<NodeStatus> membersOf(NodeStatus leader) {
        return statuses.stream()
                .filter(each -> leader.configuration().member(each.id()).isPresent());
    }
}
