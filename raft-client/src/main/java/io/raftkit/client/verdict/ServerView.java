package io.raftkit.client.verdict;

import io.raftkit.RaftNode;
import io.raftkit.client.ServerVersions;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One server in the status of a cluster. Its {@linkplain #toJson JSON form} is the answer to {@code GET /ui/nodes/ID},
 * and a member in the output of {@code status --json}.
 *
 * @param role empty if it is not known
 * @param reason the server's health problem, or why it could not be asked; empty if it has none
 * @param seenBy for a server that cannot be asked, the id of a server that is connected to it; otherwise null
 * @param details null unless the server has answered
 */
public record ServerView(
        String role,
        String reason,
        List<String> connected,
        @Nullable String seenBy,
        @Nullable Details details) {
    /**
     * What a server reports about itself.
     *
     * @param cause the name of its {@link NodeHealth.Cause} in lower case
     * @param members for display, such as {@code n4 (learner)}
     * @param hasDeletedFiles whether a restart would lose its log
     */
    public record Details(
            @Nullable String leader,
            long term,
            long last,
            long committed,
            long applied,
            String cause,
            List<String> members,
            List<String> voters,
            boolean isSpare,
            boolean isOutvoted,
            boolean hasDeletedFiles,
            Versions versions,
            List<Risk> risks) {}

    /**
     * The cluster's id with its active feature level and application version, and the server's {@link ServerVersions}.
     *
     * @param clusterId null before bootstrap
     */
    public record Versions(
            String raftKit,
            @Nullable String clusterId,
            long features,
            long application,
            long supportedFeatures,
            long supportedApplication,
            long declaredApplication,
            boolean awaitsConfirmation) {}

    /** A server that does not answer. */
    public static ServerView silent(String reason) {
        return new ServerView("", reason, List.of(), null, null);
    }

    /** A server that cannot be asked, but is connected to the server {@code by}. */
    public static ServerView seen(String by, boolean isLeader) {
        return new ServerView(isLeader ? "leader" : "", "", List.of(by), by, null);
    }

    public static ServerView of(RaftNode node) {
        return of(StatusReply.of(node), node.isOutvoted());
    }

    /** The client port has no field for "outvoted", so that fact is read from the health. */
    public static ServerView of(StatusReply reply) {
        return of(reply, ReplicaFacts.saysOutvoted(reply.report().health().reason()));
    }

    private static ServerView of(StatusReply reply, boolean isOutvoted) {
        NodeStatus status = reply.report().status();
        NodeHealth health = reply.report().health();
        Configuration configuration = status.configuration();
        Details details = new Details(
                Objects.toString(status.leader(), null),
                status.term(),
                status.lastIndex(),
                status.commitIndex(),
                status.lastApplied(),
                health.cause().name().toLowerCase(Locale.ROOT),
                configuration.members().stream().map(ServerView::label).toList(),
                configuration.voters().stream().map(NodeId::value).toList(),
                reply.isSpare(),
                isOutvoted,
                ReplicaFacts.saysFilesDeleted(reply.risks()),
                versions(configuration, reply.versions()),
                reply.risks());
        return new ServerView(
                status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                health.reason(),
                reply.report().connected().stream().map(NodeId::value).toList(),
                null,
                details);
    }

    private static String label(Member member) {
        return member.id().value()
                + (member.isVoter() ? "" : " (" + member.suffrage().name().toLowerCase(Locale.ROOT) + ")");
    }

    private static Versions versions(Configuration configuration, ServerVersions own) {
        ClusterId cluster = configuration.clusterId();
        return new Versions(
                own.raftKit(),
                cluster.equals(ClusterId.NONE) ? null : cluster.toString(),
                configuration.levels().features(),
                configuration.levels().application(),
                own.supported().features(),
                own.supported().application(),
                own.declaredVersion(),
                own.awaitsConfirmation());
    }

    /** Reads the answer to {@code GET /ui/nodes/ID}. A missing field counts as empty, 0 or false. */
    public static ServerView fromJson(Map<?, ?> json) {
        Versions versions = new Versions(
                text(json, "version"),
                Objects.toString(json.get("clusterId"), null),
                number(json, "featureLevel"),
                number(json, "applicationVersion"),
                number(json, "supportedFeatureLevel"),
                number(json, "supportedApplicationVersion"),
                number(json, "declaredApplicationVersion"),
                flag(json, "awaitsConfirmation"));
        Details details = new Details(
                Objects.toString(json.get("leader"), null),
                number(json, "term"),
                number(json, "last"),
                number(json, "committed"),
                number(json, "applied"),
                text(json, "cause"),
                items(json, "members").stream().map(Objects::toString).toList(),
                items(json, "voters").stream().map(Objects::toString).toList(),
                flag(json, "spare"),
                flag(json, "outvoted"),
                flag(json, "filesDeleted"),
                versions,
                items(json, "risks").stream()
                        .map(each -> risk(each instanceof Map<?, ?> fields ? fields : Map.of()))
                        .toList());
        List<String> connected =
                items(json, "connected").stream().map(Objects::toString).toList();
        return new ServerView(text(json, "role"), text(json, "reason"), connected, null, details);
    }

    private static Risk risk(Map<?, ?> json) {
        return new Risk(Risk.Kind.ofLabel(text(json, "kind")), text(json, "description"));
    }

    private static String text(Map<?, ?> json, String field) {
        return Objects.toString(json.get(field), "");
    }

    private static long number(Map<?, ?> json, String field) {
        return json.get(field) instanceof Number number ? number.longValue() : 0;
    }

    private static boolean flag(Map<?, ?> json, String field) {
        return json.get(field) instanceof Boolean flag && flag;
    }

    private static List<?> items(Map<?, ?> json, String field) {
        return json.get(field) instanceof List<?> items ? items : List.of();
    }

    /** Whether the server has answered, or is connected to a server that has. */
    public boolean isRunning() {
        return details != null || seenBy != null;
    }

    public boolean isLeader() {
        return role.equals("leader");
    }

    /** Whether the server is in no cluster yet, or has lost its data. */
    public boolean isNewcomer() {
        return role.equals("newcomer");
    }

    public List<Risk> risks() {
        return details == null ? List.of() : details.risks();
    }

    /** Whether the server reports that the replicas of its group have diverged. */
    public boolean reportsDifference() {
        return risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
    }

    /** A new, modifiable map of the fields that are known. */
    public Map<String, @Nullable Object> toJson() {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        if (seenBy != null) {
            json.put("seenBy", seenBy);
        }
        if (!role.isEmpty()) {
            json.put("role", role);
        }
        json.put("reason", reason);
        if (isRunning()) {
            json.put("connected", connected);
        }
        if (details != null) {
            put(details, json);
        }
        return json;
    }

    /** The value of the field {@code risks}. */
    public static List<Map<String, Object>> toJson(List<Risk> risks) {
        return risks.stream().map(ServerView::toJson).toList();
    }

    private static Map<String, Object> toJson(Risk risk) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", risk.kind().label());
        json.put("alarm", risk.kind().isAlarm());
        json.put("description", risk.description());
        return json;
    }

    private static void put(Details details, Map<String, @Nullable Object> json) {
        json.put("term", details.term());
        json.put("leader", details.leader());
        json.put("last", details.last());
        json.put("committed", details.committed());
        json.put("applied", details.applied());
        json.put("cause", details.cause());
        json.put("members", details.members());
        json.put("voters", details.voters());
        if (details.isSpare()) {
            json.put("spare", true);
        }
        json.put("outvoted", details.isOutvoted());
        json.put("filesDeleted", details.hasDeletedFiles());
        Versions versions = details.versions();
        json.put("clusterId", versions.clusterId());
        json.put("featureLevel", versions.features());
        json.put("applicationVersion", versions.application());
        json.put("version", versions.raftKit());
        json.put("supportedFeatureLevel", versions.supportedFeatures());
        json.put("supportedApplicationVersion", versions.supportedApplication());
        json.put("declaredApplicationVersion", versions.declaredApplication());
        json.put("awaitsConfirmation", versions.awaitsConfirmation());
        json.put("risks", toJson(details.risks()));
    }
}
