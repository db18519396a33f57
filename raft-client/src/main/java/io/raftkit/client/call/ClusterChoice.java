package io.raftkit.client.call;

import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.deployment.Lineage;
import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which cluster a new client belongs to. After the first server has reported a cluster id, the client asks the
 * other servers. It chooses the cluster of a majority, or the only cluster that was reported in time. Otherwise calls
 * fail with a message that lists all clusters. Used on the event loop.
 *
 * <p>A host may come back with a stale replica of a group that was restored or recovered in its absence. So on hosts, a
 * cluster must show that it can serve, by having a leader or a majority of its members. Until a cluster does, all known
 * hosts are asked. A cluster that a restore or recovery has superseded is not chosen, even if it has a leader.
 *
 * <p>If {@link UsedGroups} has evicted a group, the next use searches all known hosts for the group's previous cluster.
 * If a different cluster wins, the group is closed, as it would have been without the eviction, because the caller's
 * log indexes mean nothing in the new cluster.
 */
final class ClusterChoice {
    /** How long to wait for unresponsive servers, as a multiple of {@link Router#CHECK_INTERVAL}. */
    private static final int MAX_CHECKS = 5;

    private final Servers servers;

    /** The cluster id that each server reported. Kept when a server stops, so that a restart cannot tip the choice. */
    private final Map<NodeId, ClusterId> answers = new TreeMap<>();

    /**
     * The clusters that can serve: a replica has reported a leader, or a majority of the members has answered. Clusters
     * of standalone nodes always count.
     */
    private final Set<ClusterId> able = new HashSet<>();

    private final Map<ClusterId, List<NodeId>> members = new HashMap<>();

    private volatile ClusterId chosen = ClusterId.NONE;
    private boolean isSuperseded;
    private boolean hasAsked;
    private boolean isWaiting;

    ClusterChoice(Servers servers) {
        this.servers = servers;
    }

    /** The chosen cluster, or {@code NONE} until one is chosen. May be called from any thread. */
    ClusterId chosen() {
        return chosen;
    }

    /** Sets the cluster directly, without asking the servers. Call this before the first request. */
    void prescribe(ClusterId cluster) {
        chosen = cluster;
    }

    /** Whether servers have reported clusters, but the choice is still undecided. No calls may be sent meanwhile. */
    boolean isOpen() {
        return chosen.equals(ClusterId.NONE) && !answers.isEmpty();
    }

    /** Whether the client is still waiting for more servers to report their cluster id. */
    boolean isWaiting() {
        return isWaiting;
    }

    /** Whether a host has reported a cluster that was recovered or restored from the chosen one. */
    boolean isSuperseded() {
        return isSuperseded;
    }

    private boolean isOfHosts() {
        return servers.client().addresses().hasHosts();
    }

    private boolean supersedes(ClusterId later, ClusterId earlier) {
        return isOfHosts() && Lineage.supersedes(later, earlier);
    }

    /**
     * Records the cluster id that a server reports. Returns false if the client has already chosen a different cluster.
     * Call {@link #review} next.
     */
    boolean accepts(NodeId server, ClusterId named) {
        if (!chosen.equals(ClusterId.NONE)) {
            isSuperseded |= supersedes(named, chosen);
            return !Lineage.areDifferent(chosen, named);
        }
        if (named.equals(ClusterId.NONE)) {
            answers.remove(server);
        } else {
            answers.put(server, named);
        }
        return true;
    }

    void membersNamed(ClusterId cluster, List<NodeId> named) {
        members.put(cluster, named);
    }

    /** Chooses a cluster if the answers so far allow that. Called after a server has answered or failed. */
    void review() {
        if ((!isOpen() && !isWaiting) || servers.isClosed()) {
            return;
        }
        noteAble();
        if ((able.isEmpty() || lacksFormer(able)) && (isWaiting || !hasAsked)) {
            servers.list().addHosts().forEach(GroupAttachment::connect);
        }
        List<GroupAttachment> all = servers.list().all();
        if (!hasAsked) {
            hasAsked = true;
            isWaiting = true;
            waitFor(MAX_CHECKS);
            all.stream().filter(each -> !each.needs(Remedy.NO_GROUP)).forEach(GroupAttachment::connect);
        }
        Set<NodeId> asked = all.stream()
                .filter(each -> !each.needs(Remedy.NO_GROUP))
                .map(each -> each.server().id())
                .collect(Collectors.toSet());
        answers.keySet().retainAll(asked);
        isWaiting &= all.stream().anyMatch(GroupAttachment::isConnecting);
        Set<ClusterId> named = candidates();
        for (ClusterId each : named) {
            if (2 * Collections.frequency(answers.values(), each) > asked.size() || (named.size() == 1 && !isWaiting)) {
                if (lacksFormer(Set.of(each))) {
                    servers.closeAfterRecovery();
                    return;
                }
                chosen = each;
                servers.index().belongTo(each);
                isWaiting = false;
            }
        }
        if (!isWaiting) {
            if (isOpen()) {
                servers.log().warnOnce("group " + servers.group(), conflict());
            }
            all.forEach(GroupAttachment::choiceEnded);
        }
    }

    private Set<ClusterId> candidates() {
        if (isWaiting && isOfHosts() && awaited().anyMatch(host -> !host.isLate())) {
            return Set.of(); // keep waiting: one more host may report a cluster that supersedes the majority's
        }
        Set<ClusterId> named = new HashSet<>(answers.values());
        named.removeIf(each -> answers.values().stream().anyMatch(other -> supersedes(other, each)));
        if (isWaiting || !Collections.disjoint(named, able)) {
            named.retainAll(able);
        }
        ClusterId former = servers.index().cluster();
        if (named.contains(former)) {
            return Set.of(former);
        }
        return isWaiting && lacksFormer(named) ? Set.of() : named;
    }

    private boolean lacksFormer(Set<ClusterId> clusters) {
        ClusterId former = servers.index().cluster();
        return !former.equals(ClusterId.NONE) && !clusters.contains(former);
    }

    private Stream<HostConnection> awaited() {
        return servers.list().all().stream()
                .filter(GroupAttachment::isConnecting)
                .map(each -> servers.client().to(each.server()));
    }

    private void noteAble() {
        for (GroupAttachment server : servers.list().all()) {
            ClusterId cluster = answers.get(server.server().id());
            if (cluster != null
                    && server.isOpen()
                    && (!server.isAtHost() || !server.leader().isEmpty() || hasMajority(cluster))) {
                able.add(cluster);
            }
        }
    }

    private boolean hasMajority(ClusterId cluster) {
        List<NodeId> all = members.getOrDefault(cluster, List.of());
        return 2 * all.stream().map(answers::get).filter(cluster::equals).count() > all.size();
    }

    private void waitFor(int checks) {
        servers.schedule(Router.CHECK_INTERVAL, () -> {
            if (isWaiting && checks > 1) {
                waitFor(checks - 1);
            } else if (isWaiting) {
                awaited().forEach(HostConnection::markLate);
                isWaiting = false;
                review();
                servers.router().opened();
            }
        });
    }

    /** Why no cluster is chosen. */
    String conflict() {
        return "the servers belong to different clusters, " + answers + ", and none has a majority of them: list only"
                + " the servers of the right one (docs/operations/MEMBERS.md)";
    }
}
