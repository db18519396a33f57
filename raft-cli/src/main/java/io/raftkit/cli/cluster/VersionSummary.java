package io.raftkit.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkit.cli.terminal.Output;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The versions of the servers that have answered, for the end of a table's heading. Scripts count the lines of {@code
 * status}, split its rows and search for ids, so the summary adds no line or column, and names no server.
 */
final class VersionSummary {
    private VersionSummary() {}

    /** Summarizes the versions and cluster ids in {@code nodes}, which maps each node id to its JSON status. */
    static String ofNodes(JsonNode nodes) {
        List<JsonNode> views = having("term", nodes);
        List<JsonNode> withCluster = having("clusterId", nodes); // skips old servers, which report no cluster id
        return "  (RaftKit %s, cluster %s, features %s of %s, application %s of %s)"
                .formatted(
                        values(views, "version"),
                        values(withCluster, "clusterId"),
                        values(withCluster, "featureLevel"),
                        values(views, "supportedFeatureLevel"),
                        values(withCluster, "applicationVersion"),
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

    /** The different values of a field, with {@code ?} for servers that do not name it. */
    private static String values(List<JsonNode> views, String field) {
        String values = views.stream()
                .map(view -> view.path(field).asText("?"))
                .distinct()
                .sorted()
                .collect(Collectors.joining("/"));
        return values.isEmpty() ? "?" : Output.printable(values);
    }
}
