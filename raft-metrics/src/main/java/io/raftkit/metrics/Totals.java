package io.raftkit.metrics;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeGauges.Follower;
import io.raftkit.model.NodeGauges.Queue;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The gauge values of a node, or of all groups of a host combined. Reading them sends no message and wakes no idle
 * group.
 */
final class Totals {
    /** The connection state and replication lag of one peer, combined over all groups. */
    static final class Peer {
        boolean isConnected;
        long missingEntries;
        long missingBytes;
        long longestLagNanos;
    }

    private record QueueName(String name, String peer) {}

    int groups;
    int ready;
    int quiet;
    long highestTerm;
    long timerLatenessNanos;
    long last;
    long committed;
    long applied;
    long snapshot;
    long sessions;
    boolean isDiskFull;
    double freeDiskBytes = Double.NaN;
    double certificateExpiry = Double.NaN;
    double toleratedFailures = Double.NaN;
    List<Risk> risks = List.of();

    private final Map<ServerRole, Integer> roles = new EnumMap<>(ServerRole.class);
    private final Map<Cause, Integer> causes = new EnumMap<>(Cause.class);
    private final Map<NodeId, Peer> peers = new HashMap<>();
    private final Map<NodeId, Long> differences = new HashMap<>();

    /** The fullest queue of each name across all groups. A sum would hide one full queue among many empty queues. */
    private final Map<QueueName, Queue> fullest = new HashMap<>();

    /** The values of one node. Includes a stopped node's last values, which a host's totals leave out. */
    static Totals of(RaftNode node) {
        Totals totals = new Totals();
        totals.add(node, node.health());
        totals.risks = node.risks();
        return totals;
    }

    /** Counts groups that have no running node on this host, with {@code cause} as their health problem. */
    void addAbsent(int count, Cause cause) {
        groups += count;
        causes.merge(cause, count, Integer::sum);
    }

    void add(RaftNode node) {
        NodeHealth health = node.health();
        if (health.isLive()) {
            add(node, health);
        } else {
            addAbsent(1, Cause.STOPPED);
        }
    }

    private void add(RaftNode node, NodeHealth health) {
        NodeStatus status = node.status();
        groups++;
        roles.merge(status.role(), 1, Integer::sum);
        causes.merge(health.cause(), 1, Integer::sum);
        ready += health.isReady() ? 1 : 0;
        highestTerm = Math.max(highestTerm, status.term());
        last += status.lastIndex();
        committed += status.commitIndex();
        applied += status.lastApplied();
        snapshot += status.snapshotIndex();
        add(node.gauges());
        timerLatenessNanos = Math.max(timerLatenessNanos, node.timerLateness().toNanos());
        node.freeDiskBytes().ifPresent(bytes -> freeDiskBytes = (double) bytes);
        node.toleratedFailures()
                .ifPresent(count -> toleratedFailures =
                        Double.isNaN(toleratedFailures) ? count : Math.min(toleratedFailures, count));
    }

    private void add(NodeGauges gauges) {
        quiet += gauges.isQuiet() ? 1 : 0;
        sessions += gauges.sessions();
        isDiskFull |= gauges.isDiskFull();
        gauges.certificateExpiry().ifPresent(time -> certificateExpiry = (double) time.getEpochSecond());
        gauges.peers().forEach(each -> added(each.id()).isConnected |= each.isConnected());
        gauges.differences().forEach(each -> differences.merge(each.node(), each.firstIndex(), Math::max));
        for (Follower follower : gauges.followers()) {
            Peer peer = added(follower.id());
            peer.missingEntries += follower.missingEntries();
            peer.missingBytes += follower.missingBytes();
            peer.longestLagNanos =
                    Math.max(peer.longestLagNanos, follower.behind().toNanos());
        }
        for (Queue queue : gauges.queues()) {
            QueueName name =
                    new QueueName(queue.name(), queue.peer().map(NodeId::value).orElse(""));
            fullest.merge(name, queue, (one, other) -> level(other) > level(one) ? other : one);
        }
    }

    private Peer added(NodeId id) {
        return peers.computeIfAbsent(id, _ -> new Peer());
    }

    private static double level(Queue queue) {
        return (double) queue.bytes() / Math.max(1, queue.maxBytes());
    }

    int inRole(ServerRole role) {
        return roles.getOrDefault(role, 0);
    }

    int withCause(Cause cause) {
        return causes.getOrDefault(cause, 0);
    }

    /** Whether more than half of the groups can serve clients, or there are none. */
    boolean mostAreReady() {
        return groups == 0 || 2 * ready > groups;
    }

    Peer peer(NodeId id) {
        return peers.getOrDefault(id, new Peer());
    }

    long difference(NodeId id) {
        return differences.getOrDefault(id, 0L);
    }

    /** The fullest queue with this name and peer; an empty queue without a limit if no group has one. */
    Queue queue(String name, String peer) {
        Queue queue = fullest.get(new QueueName(name, peer));
        return queue == null ? new Queue(name, Optional.empty(), 0, 0) : queue;
    }
}
