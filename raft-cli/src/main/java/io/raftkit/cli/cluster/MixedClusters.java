package io.raftkit.cli.cluster;

import io.raftkit.client.verdict.ServerView;
import io.raftkit.phrases.Phrase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects that the servers shown by {@code status} belong to different clusters. They may not know of each other, so
 * each may look healthy.
 */
final class MixedClusters {
    /** Matches the error when a client and a server belong to different clusters. Captures the cluster id. */
    private static final Pattern REFUSAL =
            Pattern.compile(Phrase.SERVER_OF_CLUSTER + "([-\\p{XDigit}]{36})" + Phrase.NOT_EXPECTED);

    private MixedClusters() {}

    /** The cluster id from a server's status, or else from an error that matches {@link #REFUSAL}. */
    static Optional<String> clusterOf(ServerView server) {
        return Optional.ofNullable(server.details())
                .map(ServerView.Details::versions)
                .map(ServerView.Versions::clusterId)
                .or(() -> REFUSAL.matcher(server.reason()).results().findFirst().map(found -> found.group(1)));
    }

    /** Describes the problem if the servers report different cluster ids; otherwise empty. */
    static Optional<String> among(Map<String, ServerView> servers) {
        Map<String, List<String>> byCluster = new LinkedHashMap<>();
        servers.forEach((id, server) -> clusterOf(server)
                .ifPresent(cluster -> byCluster
                        .computeIfAbsent(cluster, any -> new ArrayList<>())
                        .add(id)));
        List<String> clusters = byCluster.entrySet().stream()
                .map(each -> String.join(", ", each.getValue()) + " to " + each.getKey())
                .toList();

        return clusters.size() < 2
                ? Optional.empty()
                : Optional.of("the servers belong to different clusters: " + String.join("; ", clusters)
                        + ". Keep one, and let the other servers join it without data (docs/operations/MEMBERS.md)");
    }
}
