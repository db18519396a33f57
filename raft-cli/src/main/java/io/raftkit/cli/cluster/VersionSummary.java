package io.raftkit.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkit.cli.terminal.Output;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The versions of the servers that have answered, for the end of a table's heading. Scripts count the lines of {@code
 * status}, split its rows and search for ids, so the summary adds no line or column, and names no server.
 */
final class VersionSummary {
    /** Matches the versions before 0.9.0. A build of 0.9.0 itself may call itself {@code 0.9.0-SNAPSHOT}. */
    private static final Pattern UNSUPPORTED = Pattern.compile("0\\.[0-8]\\..*");

    private VersionSummary() {}

    /** A warning that names the servers that are too old for this release. {@code servers} maps ids to JSON statuses. */
    static Optional<String> warning(JsonNode servers) {
        List<String> old = servers.properties().stream()
                .filter(server -> UNSUPPORTED
                        .matcher(server.getValue().path("version").asText())
                        .matches())
                .map(server -> server.getKey() + " ("
                        + server.getValue().path("version").asText() + ")")
                .toList();
        return old.isEmpty()
                ? Optional.empty()
                : Optional.of("servers before RaftKit 0.9.0 must not run together with later releases: upgrade "
                        + String.join(", ", old) + " to 0.9.0 first (docs/operations/UPGRADING.md)");
    }

    /** Summarizes the versions and cluster ids in {@code nodes}, which maps each node id to its JSON status. */
    static String ofNodes(JsonNode nodes) {
        List<JsonNode> views = having("term", nodes);

        return "  (RaftKit %s, cluster %s, features %s of %s, application %s of %s)"
                .formatted(
                        values(views, "version"),
                        values(views, "clusterId"),
                        values(views, "featureLevel"),
                        values(views, "supportedFeatureLevel"),
                        values(views, "applicationVersion"),
                        values(views, "supportedApplicationVersion"));
    }

    /**
     * Summarizes {@code hosts}, which maps each host id to its JSON status. Shows only RaftKit versions, because
     * cluster ids and feature levels differ from group to group.
     */
    static String ofHosts(JsonNode hosts) {
        return "  (RaftKit " + values(having("replicas", hosts), "version") + ")";
    }

    private static List<JsonNode> having(String field, JsonNode servers) {
        return servers.properties().stream()
                .map(Map.Entry::getValue)
                .filter(view -> view.has(field))
                .toList();
    }

    /** The different values of a field, with {@code ?} for servers that have none, such as a cluster id before bootstrap. */
    private static String values(List<JsonNode> views, String field) {
        String values = views.stream()
                .map(view -> view.path(field).asText("?"))
                .distinct()
                .sorted()
                .collect(Collectors.joining("/"));
        return values.isEmpty() ? "?" : Output.printable(values);
    }
}
