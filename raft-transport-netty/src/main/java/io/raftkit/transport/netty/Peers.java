package io.raftkit.transport.netty;

import io.netty.util.concurrent.EventExecutor;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers that this one can send to: members, other known servers, and unknown ones while they are connected.
 *
 * <p>{@link #send} and the getters may be called by any thread, all other methods only by the event loop.
 */
final class Peers implements Acceptor.Listener {
    private final TransportContext context;
    private final EventExecutor loop;
    private final Dialer dialer;
    private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
    private final LongAdder dropped = new LongAdder();

    /**
     * Alternative addresses of servers: those that the user gave at the start and, if several Raft groups share this
     * transport, the different addresses that they have for one server.
     */
    private Map<NodeId, List<String>> hints = Map.of();

    /** Those of {@link #peers} that no configuration names. They are removed when they disconnect. */
    private final Set<NodeId> unknown = new HashSet<>();

    Peers(TransportContext context, EventExecutor loop, Dialer dialer) {
        this.context = context;
        this.loop = loop;
        this.dialer = dialer;
    }

    /** Sends a message, or drops and counts it. */
    void send(NodeId to, Envelope envelope) {
        Peer peer = peers.get(to);
        if (peer == null) {
            dropped.increment();
        } else {
            peer.send(envelope);
        }
    }

    /** Replaces the alternative addresses of servers, to be tried in turn with those of the configuration. */
    void hint(List<Endpoint> servers) {
        hints = servers.stream()
                .collect(Collectors.groupingBy(
                        Endpoint::id, Collectors.mapping(Endpoint::address, Collectors.toList())));
        peers.values().forEach(peer -> peer.hinted(hintsFor(peer.id())));
    }

    private List<String> hintsFor(NodeId id) {
        return hints.getOrDefault(id, List.of());
    }

    /** Applies new members and addresses. Keeps a connection with each member open. */
    void reconfigure(Membership membership) {
        unknown.removeIf(membership::knows);
        for (Peer peer : List.copyOf(peers.values())) {
            Endpoint known = membership.find(peer.id());
            if (unknown.contains(peer.id()) || (known != null && peer.tryAdopt(known))) {
                peer.recheck(membership);
            } else {
                remove(peer.id());
            }
        }
        Stream.of(membership.members(), membership.others())
                .flatMap(servers -> servers.values().stream())
                .filter(server -> !server.id().equals(membership.self()))
                .map(this::peer)
                .forEach(peer -> peer.keepOpen(membership.isMember(peer.id())));
    }

    private Peer peer(Endpoint server) {
        return peers.computeIfAbsent(
                server.id(), id -> new Peer(new Addresses(server, hintsFor(id)), context, loop, dialer, dropped));
    }

    private void remove(NodeId id) {
        Peer peer = peers.remove(id);
        if (peer != null) {
            peer.stop();
        }
    }

    /**
     * Opens a connection to the server that has just connected: each connection carries messages in one direction only,
     * so answers need their own.
     */
    @Override
    public void connected(Endpoint server) {
        if (!peers.containsKey(server.id())) {
            unknown.add(server.id());
        }
        peer(server).announced(server.address());
    }

    @Override
    public void disconnected(NodeId server) {
        if (unknown.remove(server)) {
            remove(server);
        }
    }

    void stop() {
        peers.values().forEach(Peer::stop);
        peers.clear();
        unknown.clear();
    }

    /** The number of messages that were dropped since the start. */
    long dropped() {
        return dropped.sum();
    }

    /** Whether messages to {@code id} can be sent now. */
    boolean isConnected(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.isConnected();
    }

    /** Bytes in the queues for {@code id}. */
    long queuedBytes(NodeId id) {
        Peer peer = peers.get(id);
        return peer == null ? 0 : peer.queuedBytes();
    }
}
