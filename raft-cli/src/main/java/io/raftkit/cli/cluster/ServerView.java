package io.raftkit.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkit.client.ServerReport;
import io.raftkit.client.ServerVersions;
import io.raftkit.client.verdict.NodeViews;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * One server in the status of a cluster.
 *
 * @param role null if it is not known
 * @param reason the server's health problem, or why it could not be asked; empty if it has none
 * @param seenBy for a server that cannot be asked, the id of a server that is connected to it; otherwise null
 * @param details null unless the server has answered
 */
public record ServerView(
        @Nullable String role,
        String reason,
        List<String> connected,
        @Nullable String seenBy,
        @Nullable Details details) {
    /**
     * What a server reports about itself. Servers of earlier releases leave out the nullable parts, and {@code members}
     * is available only over HTTP. {@code facts} are the JSON fields that only {@link NodeViews} reads.
     */
    record Details(
            @Nullable String leader,
            Log log,
            @Nullable String cause,
            @Nullable List<String> members,
            @Nullable InForce inForce,
            @Nullable Release release,
            List<Risk> risks,
            Map<String, ?> facts) {}

    record Log(
            @Nullable Long term,
            @Nullable Long last,
            @Nullable Long committed,
            @Nullable Long applied) {}

    /**
     * The cluster's id, and its active feature level and application version ({@link Levels}). {@code clusterId} is
     * null before bootstrap.
     */
    record InForce(@Nullable String clusterId, int features, int application) {}

    record Release(
            String version,
            @Nullable Long features,
            @Nullable Long application,
            @Nullable Long declared,
            boolean awaitsConfirmation) {}

    static ServerView silent(String reason) {
        return new ServerView(null, reason, List.of(), null, null);
    }

    static ServerView of(ServerReport report, @Nullable ServerVersions versions, List<Risk> risks, boolean isSpare) {
        NodeStatus status = report.status();
        ClusterId cluster = status.configuration().clusterId();
        Levels levels = status.configuration().levels();
        Details details = new Details(
                Objects.toString(status.leader(), null),
                new Log(status.term(), status.lastIndex(), status.commitIndex(), status.lastApplied()),
                report.health().cause().name().toLowerCase(Locale.ROOT),
                null,
                new InForce(
                        cluster.equals(ClusterId.NONE) ? null : cluster.toString(),
                        levels.features(),
                        levels.application()),
                versions == null ? null : release(versions),
                risks,
                isSpare ? Map.of("spare", true) : Map.of());
        return new ServerView(
                status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                report.health().reason(),
                report.connected().stream().map(NodeId::value).toList(),
                null,
                details);
    }

    private static Release release(ServerVersions versions) {
        Levels supported = versions.supported();
        return new Release(
                versions.raftKit(),
                (long) supported.features(),
                (long) supported.application(),
                (long) versions.declaredVersion(),
                versions.awaitsConfirmation());
    }

    /** Reads the answer to {@code GET /ui/nodes/ID}. */
    static ServerView parse(JsonNode view) {
        InForce inForce = new InForce(
                view.path("clusterId").textValue(),
                view.path("featureLevel").asInt(),
                view.path("applicationVersion").asInt());
        Release release = new Release(
                view.path("version").asText(),
                number(view, "supportedFeatureLevel"),
                number(view, "supportedApplicationVersion"),
                number(view, "declaredApplicationVersion"),
                view.path("awaitsConfirmation").asBoolean());
        Details details = new Details(
                view.path("leader").textValue(),
                new Log(number(view, "term"), number(view, "last"), number(view, "committed"), number(view, "applied")),
                view.path("cause").textValue(),
                texts(view.path("members")),
                view.has("clusterId") ? inForce : null,
                view.has("version") ? release : null,
                RiskSummary.parse(view),
                Stream.of("spare", "voters", "outvoted", "filesDeleted")
                        .filter(view::hasNonNull)
                        .collect(Collectors.toMap(field -> field, view::path)));
        return new ServerView(
                view.path("role").textValue(),
                view.path("reason").asText(),
                texts(view.path("connected")),
                null,
                details);
    }

    private static @Nullable Long number(JsonNode view, String field) {
        return view.has(field) ? view.path(field).asLong() : null;
    }

    private static List<String> texts(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }

    /** Whether the server has answered, or is connected to a server that has. */
    boolean isRunning() {
        return details != null || seenBy != null;
    }

    List<Risk> risks() {
        return details == null ? List.of() : details.risks();
    }

    /** Whether the server reports that the replicas of its group have diverged. */
    public boolean reportsDifference() {
        return risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
    }

    Optional<Release> release() {
        return Optional.ofNullable(details).map(Details::release);
    }

    static NodeViews views(Map<String, ServerView> servers) {
        Map<String, Map<?, ?>> views = new TreeMap<>();
        servers.forEach((id, server) -> {
            if (server.isRunning()) {
                views.put(id, Cluster.JSON.convertValue(server.json(), Map.class));
            }
        });
        return new NodeViews(views);
    }

    static Verdict verdict(Map<String, ServerView> servers, Members members) {
        NodeViews views = views(servers);
        return MixedClusters.among(servers).isPresent()
                ? views.unknown("the servers belong to different clusters")
                : views.verdict(new Configuration(ClusterId.NONE, members.members(), members.replacing(), 0));
    }

    Log log() {
        return details == null ? new Log(null, null, null, null) : details.log();
    }

    /** The document for {@code --json}. */
    ObjectNode json() {
        ObjectNode view = Cluster.JSON.createObjectNode();
        putIfKnown(view, "seenBy", seenBy);
        putIfKnown(view, "role", role);
        putIfKnown(view, "term", log().term());
        if (details != null) {
            view.put("leader", details.leader());
        }
        putIfKnown(view, "last", log().last());
        putIfKnown(view, "committed", log().committed());
        putIfKnown(view, "applied", log().applied());
        view.put("reason", reason);
        putIfKnown(view, "cause", details == null ? null : details.cause());
        putIfKnown(view, "members", details == null ? null : details.members());
        if (details != null) {
            details.facts().forEach((field, value) -> putIfKnown(view, field, value));
        }
        putIfKnown(view, "connected", isRunning() ? connected : null);
        InForce inForce = details == null ? null : details.inForce();
        if (inForce != null) {
            view.put("clusterId", inForce.clusterId())
                    .put("featureLevel", inForce.features())
                    .put("applicationVersion", inForce.application());
        }
        Release release = details == null ? null : details.release();
        if (release != null) {
            view.put("version", release.version());
            putIfKnown(view, "supportedFeatureLevel", release.features());
            putIfKnown(view, "supportedApplicationVersion", release.application());
            putIfKnown(view, "declaredApplicationVersion", release.declared());
            view.put("awaitsConfirmation", release.awaitsConfirmation());
            view.set("risks", RiskSummary.json(risks()));
        }
        return view;
    }

    private static void putIfKnown(ObjectNode view, String field, @Nullable Object value) {
        if (value != null) {
            view.set(field, Cluster.JSON.valueToTree(value));
        }
    }
}
