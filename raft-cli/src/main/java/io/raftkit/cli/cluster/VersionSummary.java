package io.raftkit.cli.cluster;

import io.raftkit.client.verdict.ServerView;
import io.raftkit.client.verdict.ServerView.Versions;
import io.raftkit.deployment.HostFacts;
import io.raftkit.phrases.Quoting;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The versions of the servers that have answered, for the end of a table's heading. Scripts count the lines of {@code
 * status}, split its rows and search for ids, so the summary adds no line or column, and names no server.
 */
final class VersionSummary {
    /** Matches the versions before 0.10.0. A build of 0.10.0 itself may call itself {@code 0.10.0-SNAPSHOT}. */
    private static final Pattern UNSUPPORTED = Pattern.compile("0\\.[0-9]\\..*");

    private VersionSummary() {}

    /** A warning that names the servers that are too old, given their JSON statuses by id. */
    static Optional<String> warning(JsonNode servers) {
        List<String> old = servers.properties().stream()
                .filter(server -> UNSUPPORTED
                        .matcher(server.getValue().path("version").asString(""))
                        .matches())
                .map(server -> server.getKey() + " ("
                        + server.getValue().path("version").asString("") + ")")
                .toList();
        return old.isEmpty()
                ? Optional.empty()
                : Optional.of("servers before RaftKit 0.10.0 must not run together with this release: upgrade "
                        + String.join(", ", old) + " to 0.10.0 first (docs/operations/UPGRADING.md)");
    }

    /** Summarizes the versions and cluster ids of the members of one cluster. */
    static String ofNodes(Collection<ServerView> nodes) {
        List<Versions> all = nodes.stream()
                .map(ServerView::details)
                .filter(Objects::nonNull)
                .map(ServerView.Details::versions)
                .toList();
        return "  (RaftKit %s, cluster %s, features %s of %s, application %s of %s)"
                .formatted(
                        values(all, Versions::raftKit),
                        values(all, each -> Objects.toString(each.clusterId(), "?")),
                        values(all, Versions::features),
                        values(all, Versions::supportedFeatures),
                        values(all, Versions::application),
                        values(all, Versions::supportedApplication));
    }

    /** Summarizes only the RaftKit versions, because cluster ids and feature levels differ from group to group. */
    static String ofHosts(Collection<HostFacts> hosts) {
        return "  (RaftKit " + values(hosts, host -> host.context().version()) + ")";
    }

    /** The different values of a field; {@code ?} if no server has answered. */
    private static <T> String values(Collection<T> servers, Function<T, Object> field) {
        String values = servers.stream()
                .map(field)
                .map(Object::toString)
                .distinct()
                .sorted()
                .collect(Collectors.joining("/"));
        return values.isEmpty() ? "?" : Quoting.line(values);
    }
}
