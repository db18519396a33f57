package io.raftkit.consensus;

import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The cluster members that have connected to a {@link Newcomer} whose member list contains only itself. Their cluster
 * may have grown from this server before it lost its disk. The newcomer knows no server to ask, so it waits for inbound
 * connections before it bootstraps, and asks each connecting peer for its configuration.
 */
final class InboundPeers {
    private static final int MAX_CALLERS = 64;

    /** How long the newcomer waits for an answer from a peer that has connected, in election timeouts. */
    private static final int TIMEOUTS_PER_ANSWER = 10;

    private final Server server;
    private final long listeningNanos;
    private final Map<NodeId, Long> calledAt = new TreeMap<>();

    /**
     * Connected hosts. They are asked for their configuration too, because a leaderless replica sends nothing until its
     * next election.
     */
    private final Set<NodeId> hosts = new TreeSet<>();

    /**
     * When the delay of {@link BootstrapPolicy#listening} began. Null before the first step, because the transport does
     * not accept connections while the server recovers.
     */
    private @Nullable Long listensSince;

    InboundPeers(Server server, Duration listening) {
        this.server = server;
        this.listeningNanos = listening.toNanos();
    }

    void add(NodeId caller) {
        if (calledAt.size() < MAX_CALLERS || calledAt.containsKey(caller)) {
            calledAt.put(caller, server.now());
        }
    }

    void addHost(NodeId host) {
        if (takeTime() && server.quiescence.hasHost() && hosts.size() < MAX_CALLERS) {
            hosts.add(host);
        }
    }

    /** The connected hosts that have sent nothing for this group; empty after the bootstrap delay. */
    List<NodeId> silentHosts() {
        return isListening() ? hosts.stream().filter(this::isSilentHost).toList() : List.of();
    }

    boolean isSilentHost(NodeId peer) {
        return hosts.contains(peer) && !calledAt.containsKey(peer);
    }

    /** The peers that have connected or answered within the last {@link #TIMEOUTS_PER_ANSWER} election timeouts. */
    List<NodeId> recent() {
        calledAt.values().removeIf(time -> server.now() - time > TIMEOUTS_PER_ANSWER * server.electionTimeout());
        return List.copyOf(calledAt.keySet());
    }

    /** Whether the bootstrap must wait, because a former cluster may still connect or respond. */
    boolean areAwaited() {
        return isListening() || !recent().isEmpty();
    }

    private boolean isListening() {
        if (listensSince == null) {
            listensSince = server.now();
        }
        return server.now() - listensSince < listeningNanos;
    }

    /** Whether {@link BootstrapPolicy#listening} is above zero, so that this server delays its bootstrap. */
    boolean takeTime() {
        return listeningNanos > 0;
    }
}
