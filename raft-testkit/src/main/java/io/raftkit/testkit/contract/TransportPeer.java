package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server that only sends and receives messages, through a transport under test. */
final class TransportPeer implements AutoCloseable {
    private static final Guarantee SEND_NEVER_THROWS = new Guarantee("send never throws, whatever the target");
    private static final Guarantee CLOSES = new Guarantee("close may be called at any time, and more than once");
    private static final Guarantee TAKES_MEMBERS = new Guarantee("reconfigure may be called at any time");

    private final Endpoint endpoint;
    private final Transport transport;
    private final DeliveryChecks deliveries;
    private final Set<NodeId> lost = ConcurrentHashMap.newKeySet();
    private final Map<NodeId, ClusterId> found = new ConcurrentHashMap<>();
    private volatile boolean closed;
    private volatile Runnable duringDelivery = () -> {};
    private @Nullable EventLoop loop;

    TransportPeer(Endpoint endpoint, Transport transport, DeliveryChecks deliveries) {
        this.endpoint = endpoint;
        this.transport = transport;
        this.deliveries = deliveries;
    }

    /** Calls the transport's {@code openLoop()}, {@code start()} and {@code hint()}, in the same order as a node. */
    TransportPeer start(List<Endpoint> hints) {
        loop = transport.openLoop(id() + "-raft").orElse(null);
        UUID uuid = UUID.nameUUIDFromBytes(Bytes.utf8(endpoint.toString()).toByteArray());
        transport.start(
                new Transport.Local(GroupId.DEFAULT, endpoint, new Incarnation(uuid)), new Transport.Receiver() {
                    @Override
                    public void receive(NodeId from, Envelope envelope) {
                        deliveries.arriving(TransportPeer.this, new DeliveryChecks.Delivery(from, id(), envelope));
                        duringDelivery.run();
                    }

                    @Override
                    public void disconnected(NodeId peer) {
                        deliveries.disconnected(TransportPeer.this, peer);
                        lost.add(peer);
                    }

                    @Override
                    public void metAtItsAddress(NodeId peer, ClusterId cluster) {
                        found.put(peer, cluster);
                    }

                    @Override
                    public void failed(Throwable cause) {
                        deliveries.failed(TransportPeer.this, cause);
                    }
                });
        transport.hint(hints);
        return this;
    }

    /** The loop that the transport has opened, if any. */
    Optional<EventLoop> loop() {
        return Optional.ofNullable(loop);
    }

    Transport transport() {
        return transport;
    }

    /** Runs {@code action} within each further delivery. */
    void duringDelivery(Runnable action) {
        duringDelivery = action;
    }

    /** Makes the servers members of one cluster. */
    static void formCluster(TransportPeer... servers) {
        List<Endpoint> members = Stream.of(servers).map(TransportPeer::endpoint).toList();
        Stream.of(servers).forEach(server -> server.reconfigure(MessageExchange.CLUSTER, members, List.of()));
    }

    NodeId id() {
        return endpoint.id();
    }

    Endpoint endpoint() {
        return endpoint;
    }

    boolean isClosed() {
        return closed;
    }

    /** Whether the transport has reported that {@code peer} is disconnected. */
    boolean hasLost(NodeId peer) {
        return lost.contains(peer);
    }

    /** Whether the transport has reported this cluster at the address of {@code peer}. */
    boolean hasFound(NodeId peer, ClusterId cluster) {
        return cluster.equals(found.get(peer));
    }

    int maxPayloadBytes() {
        return transport.maxPayloadBytes();
    }

    void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {
        try {
            transport.reconfigure(cluster, members, others);
        } catch (RuntimeException e) {
            throw TAKES_MEMBERS.violated("reconfigure throws at " + id() + " for the members " + members, e);
        }
    }

    void send(NodeId to, Envelope envelope) {
        deliveries.sending(new DeliveryChecks.Delivery(id(), to, envelope));
        try {
            transport.send(to, envelope);
        } catch (RuntimeException e) {
            throw SEND_NEVER_THROWS.violated(id() + " sends to " + to + ", and send throws", e);
        }
    }

    @Override
    public void close() {
        try {
            transport.close();
        } catch (RuntimeException e) {
            throw CLOSES.violated("close throws at " + id(), e);
        }
        closed = true;
    }
}
