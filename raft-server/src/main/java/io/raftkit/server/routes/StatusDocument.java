package io.raftkit.server.routes;

import io.raftkit.RaftNode;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.server.setup.ClusterNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The status of a node as JSON. */
public final class StatusDocument {
    private StatusDocument() {}

    /**
     * The RaftKit version, the cluster id (null before bootstrap), and the active and supported feature level and
     * application version ({@link Levels}).
     */
    public static Map<String, @Nullable Object> versions(Configuration configuration, RaftNode node) {
        Levels supported = node.supportedLevels();
        ClusterId cluster = configuration.clusterId();
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("version", RaftKitVersion.current());
        document.put("clusterId", cluster.equals(ClusterId.NONE) ? null : cluster.toString());
        document.put("featureLevel", configuration.levels().features());
        document.put("applicationVersion", configuration.levels().application());
        document.put("supportedFeatureLevel", supported.features());
        document.put("supportedApplicationVersion", supported.application());
        document.put("declaredApplicationVersion", node.declaredVersion());
        document.put("awaitsConfirmation", node.awaitsConfirmation());
        return document;
    }

    /** The value of the field {@code risks}. */
    public static List<Map<String, Object>> risks(List<Risk> risks) {
        return risks.stream().map(StatusDocument::risk).toList();
    }

    private static Map<String, Object> risk(Risk risk) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("kind", risk.kind().label());
        document.put("alarm", risk.kind().isAlarm());
        document.put("description", risk.description());
        return document;
    }

    /**
     * The status fields, without those of {@link #versions}; {@code obstacle} says why the node does not take part, or
     * refuses writes.
     */
    static Map<String, @Nullable Object> fields(
            NodeStatus status,
            NodeHealth health,
            Optional<Throwable> failure,
            List<SnapshotProgress> snapshots,
            Optional<String> obstacle) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("id", ClusterNode.json(status.id()));
        document.put("role", role(status));
        document.put("term", status.term());
        NodeId leader = status.leader();
        document.put("leader", leader == null ? null : ClusterNode.json(leader));
        document.put("commitIndex", status.commitIndex());
        document.put("lastApplied", status.lastApplied());
        document.put("firstIndex", status.firstIndex());
        document.put("lastIndex", status.lastIndex());
        document.put("snapshotIndex", status.snapshotIndex());
        document.put("members", MembersDocument.members(status.configuration().members()));
        if (!snapshots.isEmpty()) {
            document.put("snapshots", snapshots.stream().map(StatusDocument::of).toList());
        }
        if (status.role() == ServerRole.NEWCOMER) {
            document.put(
                    "note",
                    obstacle.orElse("a new cluster elects a leader once all members have been started; a joining node"
                            + " waits until the leader adds it; a member that lost its data neither votes nor"
                            + " acknowledges entries until it is re-added as a learner"));
        } else {
            obstacle.ifPresent(reason -> document.put("note", reason));
        }
        if (health.cause() != NodeHealth.Cause.NONE) {
            document.put("cause", health.cause().name().toLowerCase(Locale.ROOT));
            document.put("reason", health.reason());
        }
        failure.ifPresent(cause -> document.put("failure", String.valueOf(cause.getMessage())));
        return document;
    }

    private static Map<String, @Nullable Object> of(SnapshotProgress progress) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("activity", progress.activity().name().toLowerCase(Locale.ROOT));
        NodeId peer = progress.peer();
        if (peer != null) {
            document.put("peer", ClusterNode.json(peer));
        }
        document.put("index", progress.lastIncluded().index());
        document.put("doneBytes", progress.doneBytes());
        if (progress.totalBytes() > 0) {
            document.put("totalBytes", progress.totalBytes());
        }
        document.put("bytesPerSecond", progress.bytesPerSecond());
        progress.remaining().ifPresent(time -> document.put("remainingSeconds", time.toSeconds()));
        return document;
    }

    public static String role(NodeStatus status) {
        return status.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
