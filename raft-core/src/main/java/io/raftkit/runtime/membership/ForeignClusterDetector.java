package io.raftkit.runtime.membership;

import io.raftkit.consensus.Message;
import io.raftkit.deployment.Lineage;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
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
import org.jspecify.annotations.Nullable;

/**
 * Detects servers of other clusters (strangers) that treat this node as their member, or that the user has listed. They
 * are only reported, because a stranger must not be able to stop a cluster that has data. From any thread.
 *
 * <p>There are two exceptions, in which the node refuses clients. It stays in its cluster, so that it can be inspected,
 * backed up and set aside.
 *
 * <ul>
 *   <li>One of its members now belongs to a successor: a cluster that a recovery or restore has made from this one.
 *       That ends if the member turns out to be in this cluster after all.
 *   <li>It is the only member of a recovered or restored cluster, and a server on its list belongs to a sibling:
 *       another cluster with the same origin. That ends when a second member joins, which shows the operator's choice.
 * </ul>
 *
 * <p>Both need a server that answers at the address that this node has for it. A copy for a drill has no
 * ancestry, so it is neither.
 */
@NodeScope
public final class ForeignClusterDetector {
    private static final Log LOG = Log.of(ForeignClusterDetector.class);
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

    /** The server that has shown this node to be out of service. Not a successor means a sibling. */
    private record Witness(NodeId id, boolean isOfSuccessor) {}

    private final NodeSettings settings;
    private final Peers peers;
    private final Lifecycle lifecycle;
    private final Availability availability;
    private final EventLoop raft;
    private final boolean hasConnections;
    private final Map<NodeId, Stranger> strangers = new ConcurrentHashMap<>();

    /** Null while this node serves. Written under the lock of this object. */
    private volatile @Nullable Witness witness;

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
            heard(peer, theirs);
            return;
        }
        boolean isDue = note(peer, theirs);
        if (isDue && (hasConnections || Lineage.supersedes(own, theirs))) {
            // Hosts accept connections from any cluster, so only a message reveals the mismatch to the peer. For a
            // standalone node, it also shows who answers at the peer's address.
            peers.send(peer, GREETING);
        }
    }

    /** Stops serving if the cluster of the server that has the peer's place is a successor or a sibling. */
    public void metAtItsAddress(NodeId peer, ClusterId theirs) {
        ClusterId own = peers.cluster();
        if (isSuperseded() || !Lineage.areDifferent(own, theirs)) {
            return;
        }
        if (peers.isMember(peer) && Lineage.supersedes(theirs, own)) {
            String repair = settings.limits().isShared()
                    ? "Ask that host, and run 'raftkit host clean " + settings.self() + "'"
                    : "Ask that server. Stop this one, move its data aside, and let it join " + peer
                            + ". If you have given up that cluster, restart this server instead";
            stopServing(
                    new Witness(peer, true),
                    "its cluster is superseded by the recovered or restored cluster " + theirs + " on " + peer + ". "
                            + repair);
        } else if (isAlone() && isListed(peer) && Lineage.areSiblings(own, theirs)) {
            stopServing(
                    new Witness(peer, false),
                    "it was restored or recovered as the only member, but " + peer + " has begun cluster " + theirs
                            + " from the same origin. Keep one of them, and let the others join it without data");
        }
    }

    private boolean isAlone() {
        return peers.members().isEmpty();
    }

    private boolean isListed(NodeId peer) {
        return settings.others().stream().map(Endpoint::id).anyMatch(peer::equals);
    }

    private synchronized void stopServing(Witness found, String reason) {
        if (witness == null) {
            witness = found;
            availability.superseded(settings + " does not serve: " + reason + " (docs/operations/RECOVERY.md)");
            LOG.warn("{}", availability.exclusion());
            raft.execute(lifecycle.guard(() -> review(found)));
        }
    }

    /**
     * Repeats while this node is out of service. The call makes the other members look for the successor themselves,
     * and makes the witness answer if it is back in this cluster.
     */
    @SuppressWarnings("ReferenceEquality") // a later, equal witness has a timer of its own
    private void review(Witness found) {
        if (witness != found) {
            return;
        }
        if (!found.isOfSuccessor() && !isAlone()) {
            serveAgain("another server has joined it");
            return;
        }
        peers.members().forEach(member -> peers.send(member, CALL_TO_GREET));
        raft.schedule(GREETING_INTERVAL.toNanos(), lifecycle.guard(() -> review(found)));
    }

    /** Notes the cluster id in a message or handshake that was accepted. */
    public void heard(NodeId peer, ClusterId theirs) {
        Witness known = witness;
        if (known != null && known.isOfSuccessor() && known.id().equals(peer) && theirs.equals(peers.cluster())) {
            serveAgain(peer + " is back in this cluster");
        }
    }

    private synchronized void serveAgain(String reason) {
        if (witness != null) {
            witness = null;
            availability.superseded(null);
            LOG.info("{} serves again, because {}", settings, reason);
        }
    }

    public boolean isSuperseded() {
        return witness != null;
    }

    /**
     * Sends a no-op message to all members if this message signals that a recovered or restored cluster has replaced
     * this one. That compares the cluster ids, and so verifies the signal.
     */
    public void onReadIndex(Message.ReadIndex message) {
        if (message.equals(CALL_TO_GREET)) {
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
        String danger = isSuperseded() ? "" : "Clients may write to both. ";
        if (!settings.limits().isShared()) {
            return danger + "Keep one, and let the servers of the other join it without data"
                    + " (docs/operations/MEMBERS.md)";
        }
        return danger + "Run 'raftkit host clean HOST' for each host that has returned (docs/operations/RECOVERY.md)";
    }
}
