package io.raftkit.server.groups;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.server.routes.StatusDocument;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.ErrorText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a host at one moment. Reading it sends no message, so it does not wake a quiet (idle, heartbeat-free)
 * group.
 *
 * @param status null for a stored group without a node
 * @param peers the other members; empty unless the node is live
 */
record GroupRow(
        GroupId name,
        @Nullable NodeStatus status,
        NodeHealth health,
        List<NodeGauges.Peer> peers,
        boolean isQuiet,
        List<Risk> risks) {
    static GroupRow of(RaftHost host, GroupId name) {
        RaftNode node = host.node(name).orElse(null);
        if (node == null) {
            String reason = host.startFailure(name)
                    .map(cause -> "it could not be started: " + ErrorText.of(cause))
                    .orElse("its replica is stored, but does not run");
            return new GroupRow(
                    name,
                    null,
                    new NodeHealth(false, false, Duration.ZERO, reason, Cause.STOPPED),
                    List.of(),
                    false,
                    List.of());
        }
        NodeHealth health = node.health();
        if (!health.isLive()) {
            return new GroupRow(name, node.status(), health, List.of(), false, node.risks());
        }
        NodeGauges gauges = node.gauges();
        return new GroupRow(name, node.status(), health, gauges.peers(), gauges.isQuiet(), node.risks());
    }

    boolean isTroubled() {
        return health.cause() != Cause.NONE;
    }

    /** Whether the replica is healthy, but is disconnected from some members. */
    boolean isDegraded() {
        return !isTroubled() && !missing().isEmpty();
    }

    boolean isAtRisk() {
        return risks.stream().anyMatch(risk -> risk.kind().isAlarm());
    }

    /**
     * The sort order for operators: 0 for a health problem, 1 for a {@link Risk} that needs action, 2 if disconnected
     * from a member, and 3 otherwise.
     */
    int rank() {
        return isTroubled() ? 0 : isAtRisk() ? 1 : isDegraded() ? 2 : 3;
    }

    /** Whether the name contains the text, in any case. */
    static boolean matches(GroupId name, String text) {
        return text.isEmpty() || name.value().toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT));
    }

    List<NodeId> missing() {
        return peers.stream()
                .filter(peer -> !peer.isConnected())
                .map(NodeGauges.Peer::id)
                .toList();
    }

    List<Endpoint> members() {
        return status == null ? List.of() : status.configuration().endpoints();
    }

    Map<String, @Nullable Object> json() {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("name", name.value());
        row.put("role", status == null || !health.isLive() ? "stopped" : StatusDocument.role(status));
        if (status != null) {
            NodeId leader = status.leader();
            row.put("term", status.term());
            row.put("leader", leader == null ? null : ClusterNode.json(leader));
            row.put("commitIndex", status.commitIndex());
            row.put("lastApplied", status.lastApplied());
            row.put(
                    "members",
                    members().stream().map(Endpoint::id).map(ClusterNode::json).toList());
        }
        if (isQuiet) {
            row.put("quiet", true);
        }
        if (!missing().isEmpty()) {
            row.put("missing", missing().stream().map(ClusterNode::json).toList());
        }
        if (isTroubled()) {
            row.put("cause", health.cause().name().toLowerCase(Locale.ROOT));
            row.put("reason", health.reason());
        }
        if (!risks.isEmpty()) {
            row.put("risks", StatusDocument.risks(risks));
        }
        return row;
    }
}
