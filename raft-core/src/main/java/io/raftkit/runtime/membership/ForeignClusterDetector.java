package io.raftkit.runtime.membership;

import io.raftkit.consensus.Message;
import io.raftkit.deployment.Lineage;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects servers of other clusters (strangers) that treat this node as their member, or that the user has listed. They
 * are only reported, because a stranger must not be able to stop a cluster that has data. From any thread.
 *
 * <p>The exception is a replica on a host, if one of its own members now belongs to a cluster that a recovery or
 * restore has created as the successor of the replica's. The replica then refuses clients, but stays in its cluster, so
 * that it can be inspected, backed up and set aside.
 */
@NodeScope
public final class ForeignClusterDetector {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignClusterDetector.class);
    private static final int MAX_STRANGERS = 8;
    private static final Duration GREETING_INTERVAL = Duration.ofSeconds(5);

    /** A server of another cluster is no longer reported after this time without contact. */
    private static final Duration MEMORY = Duration.ofSeconds(30);

    /** A message that the receiver ignores. Sending it makes both transports compare their cluster ids. */
    private static final Message GREETING = new Message.ReadIndexResponse(List.of(), Message.ReadIndexResponse.REFUSED);

    /**
     * Asks a member to send {@link #GREETING} to the other members, since a follower talks only to its leader.
     */
    private static final Message CALL_TO_GREET = new Message.ReadIndex(List.of(), false);

    private record Stranger(ClusterId cluster, long seenAt, long greetedAt) {}

    private final NodeSettings settings;
    private final Peers peers;
    private final Lifecycle lifecycle;
    private final Availability availability;
    private final EventLoop raft;
    private final boolean hasConnections;
    private final Map<NodeId, Stranger> strangers = new ConcurrentHashMap<>();

    @Inject
    ForeignClusterDetector(
            NodeSettings settings,
            Peers peers,
            Lifecycle lifecycle,
            NodeLoops loops,
            Transport transport,
            Availability availability) {
        this.availability = availability;
        this.settings = settings;
        this.peers = peers;
        this.lifecycle = lifecycle;
        this.raft = loops.raft();
        this.hasConnections = transport.redialTime().isPresent();
    }

    /**
     * Starts to send a no-op message to the non-members in this node's configured member list, to which nothing else
     * would ever connect.
     */
    public void start() {
        if (hasConnections && !settings.others().isEmpty()) {
            raft.execute(lifecycle.guard(this::greetListed));
        }
    }

    /**
     * Periodically sends {@link #GREETING} to the non-members in this node's configured member list. A replica on a
     * host does so only while it is the only member, as after a restore, because thousands of groups may list former
     * hosts.
     */
    private void greetListed() {
        if (settings.limits().isShared() && !peers.members().isEmpty()) {
            return;
        }
        if (!peers.cluster().equals(ClusterId.NONE)) {
            settings.others().stream()
                    .map(Endpoint::id)
                    .filter(id -> !peers.isMember(id))
                    .forEach(id -> peers.send(id, GREETING));
        }
        raft.schedule(GREETING_INTERVAL.toNanos(), lifecycle.guard(this::greetListed));
    }

    /** Records a server's cluster id, which is {@link ClusterId#NONE} if the server has no data. */
    public void met(NodeId peer, ClusterId theirs) {
        ClusterId own = peers.cluster();
        if (!Lineage.areDifferent(own, theirs)) {
            strangers.remove(peer);
            return;
        }
        boolean isDue = note(peer, theirs);
        if (!settings.limits().isShared()) {
            return;
        }
        if (!isSuperseded() && peers.isMember(peer) && Lineage.supersedes(theirs, own)) {
            availability.superseded(theirs, peer);
            LOG.warn("{}", availability.exclusion());
        }
        if (isDue && isSuperseded()) {
            peers.members().forEach(member -> peers.send(member, CALL_TO_GREET));
        }
        if (isDue && (hasConnections || Lineage.supersedes(own, theirs))) {
            // Hosts accept connections from any cluster, so only a message reveals the mismatch to the peer.
            peers.send(peer, GREETING);
        }
    }

    public boolean isSuperseded() {
        return availability.isSuperseded();
    }

    /**
     * On a host, sends a no-op message to all members if this message signals that a recovered or restored cluster has
     * replaced this one. That compares the cluster ids, and so verifies the signal.
     */
    public void onReadIndex(Message.ReadIndex message) {
        if (message.equals(CALL_TO_GREET) && settings.limits().isShared()) {
            peers.members().forEach(member -> peers.send(member, GREETING));
        }
    }

    /** Records a server of another cluster, and returns whether it is time to send it a {@link #GREETING}. */
    private synchronized boolean note(NodeId peer, ClusterId theirs) {
        long now = raft.nanoTime();
        strangers.values().removeIf(this::isGone);
        Stranger known = strangers.get(peer);
        if (known == null && strangers.size() >= MAX_STRANGERS) {
            return false;
        }
        if (known == null && !settings.limits().isShared()) { // on a host, the group's transport logs it
            LOG.warn("{}", describe(peer + " of cluster " + theirs));
        }
        if (known != null && now - known.greetedAt() < GREETING_INTERVAL.toNanos()) {
            strangers.put(peer, new Stranger(theirs, now, known.greetedAt()));
            return false;
        }
        strangers.put(peer, new Stranger(theirs, now, now));
        return true;
    }

    private boolean isGone(Stranger stranger) {
        return raft.nanoTime() - stranger.seenAt() >= MEMORY.toNanos();
    }

    /** One risk that names the servers of other clusters that were seen lately; empty if there are none. */
    public Optional<Risk> risk() {
        if (strangers.isEmpty()) {
            return Optional.empty();
        }
        return strangers.entrySet().stream()
                .filter(each -> !isGone(each.getValue()))
                .map(each -> each.getKey() + " of cluster " + each.getValue().cluster())
                .sorted()
                .reduce((first, next) -> first + ", " + next)
                .map(all -> new Risk(Risk.Kind.OTHER_CLUSTER, describe(all)));
    }

    private String describe(String servers) {
        return settings + " belongs to cluster " + peers.cluster() + ", but has met another cluster: " + servers + ". "
                + advice();
    }

    private String advice() {
        if (!settings.limits().isShared()) {
            return "Clients may write to both. Keep one, and let the servers of the other join it without data"
                    + " (docs/operations/MEMBERS.md)";
        }
        return (isSuperseded() ? "" : "Clients may write to both. ")
                + "Run 'raftkit host clean HOST' for each host that has returned (docs/operations/RECOVERY.md)";
    }
}
