package io.raftkit.server.groups;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.deployment.SkippedIndexes;
import io.raftkit.error.StorageException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Counts and status rows for all replicas of a host, collected in one pass. Not changed after construction. */
final class Census {
    /** Another host that shares groups with this one. */
    record Neighbour(Endpoint endpoint, int groups, boolean isConnected) {
        Neighbour plus(Neighbour other) {
            return new Neighbour(endpoint, groups + other.groups, isConnected || other.isConnected);
        }
    }

    /** One row for each replica, sorted by {@link GroupRow#rank}, so that replicas with problems come first. */
    final List<GroupRow> rows = new ArrayList<>();

    final Map<NodeId, Neighbour> neighbours = new TreeMap<>();

    /** The number of replicas whose health reports a problem, by the name of its cause. */
    final Map<String, Integer> causes = new TreeMap<>();

    /**
     * The number of member failures that the weakest group can tolerate; empty if no replica here knows that number for
     * its group.
     */
    final OptionalInt toleratedFailures;

    final long takenAt;
    final List<Risk> risks;

    /** The number of groups that count this host as a member, and have no replica here. */
    final int missing;

    /** The number of replicas that have failed or could not start, without those that the application leaves closed. */
    int failed;

    /** Those of the {@link #failed} replicas that could not start, or whose storage has failed. */
    private int failedByHost;

    int leaders;
    int ready;
    int quiet;
    int troubled;
    int degraded;
    long applied;

    /**
     * This host's share of the total number of groups. Each replica counts as 1 / (connected members), so that the sum
     * over all hosts counts each group once.
     */
    double shareOfGroups;

    double shareOfDegraded;

    Census(RaftHost host, long now) {
        takenAt = now;
        toleratedFailures = host.stored().stream()
                .flatMap(group -> host.node(group).stream())
                .flatMapToInt(node -> node.toleratedFailures().stream())
                .min();
        risks = host.risks();
        missing = host.missing().size();
        List<List<GroupRow>> byRank =
                List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (GroupId group : host.stored()) {
            GroupRow row = GroupRow.of(host, group);
            byRank.get(row.rank()).add(row);
            count(row);
            boolean hasFailed = row.status() == null
                    ? host.startFailure(group).isPresent()
                    : !row.health().isLive();
            failed += hasFailed ? 1 : 0;
            failedByHost += hasFailed && (row.status() == null || hasStorageFailed(host, group)) ? 1 : 0;
        }
        byRank.forEach(rows::addAll);
    }

    private static boolean hasStorageFailed(RaftHost host, GroupId group) {
        return host.node(group).flatMap(RaftNode::failure).orElse(null) instanceof StorageException;
    }

    private void count(GroupRow row) {
        ready += row.health().isReady() ? 1 : 0;
        quiet += row.isQuiet() ? 1 : 0;
        if (row.isTroubled()) {
            troubled++;
            causes.merge(row.health().cause().name().toLowerCase(Locale.ROOT), 1, Integer::sum);
        }
        NodeStatus status = row.status();
        if (status == null) {
            return;
        }
        leaders += status.isLeader() ? 1 : 0;
        applied += SkippedIndexes.counter(status.lastApplied());
        List<Endpoint> members = row.members();
        double share = 1.0 / Math.max(1, members.size() - row.missing().size());
        shareOfGroups += share;
        if (row.isDegraded()) {
            degraded++;
            shareOfDegraded += share;
        }
        for (NodeGauges.Peer peer : row.peers()) {
            members.stream()
                    .filter(member -> member.id().equals(peer.id()))
                    .forEach(member ->
                            neighbours.merge(peer.id(), new Neighbour(member, 1, peer.isConnected()), Neighbour::plus));
        }
    }

    /** Whether more than half of the groups can serve clients, or there are none. */
    boolean mostAreReady() {
        return groups() == 0 || 2 * ready > groups();
    }

    /** Whether more than half of the groups have failed here or are missing, which points to a fault of the host. */
    boolean mostAreLost() {
        return 2 * (failed + missing) > groups();
    }

    /** Like {@link #mostAreLost}, without groups whose state machine has thrown: a new group would still run here. */
    boolean mostAreLostByHost() {
        return 2 * (failedByHost + missing) > groups();
    }

    /** The number of groups that this host should serve. */
    int groups() {
        return rows.size() + missing;
    }
}
