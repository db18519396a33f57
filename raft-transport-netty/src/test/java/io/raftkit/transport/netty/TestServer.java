package io.raftkit.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport.Receiver;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A transport on loopback that records received messages. */
final class TestServer implements AutoCloseable {
    /** Only ends a test that hangs: a working one never waits as long, even if its process is paused for seconds. */
    static final Duration LIMIT = Duration.ofMinutes(5);

    private static final Duration LONGER_THAN_ANY_PAUSE = Duration.ofMinutes(10);
    private static final int RESEND_MILLIS = 50;
    private static final Envelope PROBE =
            Messages.envelope(new Message.PreVoteResponse(0, false, Messages.INCARNATION));

    final NodeId id;
    final NettyTransport transport;
    private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();
    private final Map<NodeId, Long> lastNumbers = new ConcurrentHashMap<>();
    private final BlockingQueue<NodeId> disconnected = new LinkedBlockingQueue<>();

    record Received(NodeId from, Envelope envelope) {}

    private TestServer(NodeId id, NettyTransport transport) {
        this.id = id;
        this.transport = transport;
    }

    /**
     * Options with which no connection times out because the process was paused, so that every message arrives that was
     * sent on an open connection; lost connections are opened again at once.
     */
    static NettyOptions.Builder steady() {
        return NettyOptions.builder()
                .connectTimeout(LONGER_THAN_ANY_PAUSE)
                .handshakeTimeout(LONGER_THAN_ANY_PAUSE)
                .idleTimeout(LONGER_THAN_ANY_PAUSE)
                .minReconnectDelay(Duration.ofMillis(1))
                .maxReconnectDelay(Duration.ofMillis(20));
    }

    static TestServer start(NodeId id) {
        return start(id, steady().build());
    }

    static TestServer start(NodeId id, NettyOptions options) {
        return start(id, LoopbackPorts.next(), options);
    }

    private static TestServer start(NodeId id, int port, NettyOptions options) {
        TestServer server = new TestServer(id, NettyTransport.listenOn("127.0.0.1", port, options));
        server.transport.start(Messages.local(id, port), new Receiver() {
            @Override
            public void receive(NodeId from, Envelope envelope) {
                server.lastNumbers.put(from, Messages.number(envelope));
                server.received.add(new Received(from, envelope));
            }

            @Override
            public void disconnected(NodeId peer) {
                server.disconnected.add(peer);
            }
        });
        return server;
    }

    /** Stops this server, and starts another with the same id at the same address. */
    TestServer restart(NettyOptions options) {
        int port = transport.port();
        close();
        return start(id, port, options);
    }

    /** Configures the servers as members of one cluster. */
    static void join(TestServer... servers) {
        List<Endpoint> members =
                List.of(servers).stream().map(TestServer::endpoint).toList();
        for (TestServer server : servers) {
            server.transport.reconfigure(Messages.CLUSTER, members, List.of());
        }
    }

    void join(ClusterId cluster, Endpoint... members) {
        transport.reconfigure(cluster, List.of(members), List.of());
    }

    Endpoint endpoint() {
        return new Endpoint(id, "127.0.0.1:" + transport.port());
    }

    void send(TestServer to, Envelope envelope) {
        transport.send(to.id, envelope);
    }

    /** Sends a message again and again until it arrives at {@code to}. Skips what {@code to} received before it. */
    void sendUntilReceived(TestServer to, long number) {
        await("message " + number + " from " + id + " to " + to.id, () -> {
            send(to, Messages.numbered(number));
            return to.hasReceived(id, number);
        });
    }

    /** Skips received messages up to this one; false if no message arrives for a while. */
    boolean hasReceived(NodeId from, long number) {
        for (Received next = poll(RESEND_MILLIS); next != null; next = poll(RESEND_MILLIS)) {
            if (next.from().equals(from) && Messages.number(next.envelope()) == number) {
                return true;
            }
        }
        return false;
    }

    /** Waits until messages from this server arrive at {@code to}. The next one that {@code to} receives is new. */
    void awaitConnection(TestServer to) {
        await("a connection from " + id + " to " + to.id, () -> {
            send(to, PROBE);
            return to.received.stream().anyMatch(message -> message.from().equals(id));
        });
        // More than one probe may be in flight: this message arrives after them.
        send(to, Messages.numbered(Long.MAX_VALUE));
        while (Messages.number(to.next(id)) != Long.MAX_VALUE) {
            // Only probes.
        }
    }

    /** The next message, which must be from {@code from}. */
    Envelope next(NodeId from) {
        Received next = poll(LIMIT.toMillis());
        if (next == null) {
            throw new AssertionError("waited " + LIMIT + " for a message from " + from + " to " + id);
        }
        assertThat(next.from()).isEqualTo(from);
        return next.envelope();
    }

    private @Nullable Received poll(long millis) {
        try {
            return received.poll(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while " + id + " waited for a message", e);
        }
    }

    /** The number of the last message from {@code from}, -1 if there is none. */
    long lastNumber(NodeId from) {
        return lastNumbers.getOrDefault(from, -1L);
    }

    int receivedCount() {
        return received.size();
    }

    /** The next peer that is reported as disconnected. */
    NodeId nextDisconnected() {
        try {
            NodeId peer = disconnected.poll(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            if (peer == null) {
                throw new AssertionError(
                        "waited " + LIMIT + " for a report to " + id + " that a peer has disconnected");
            }
            return peer;
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while " + id + " waited for a peer to disconnect", e);
        }
    }

    void forgetDisconnected() {
        disconnected.clear();
    }

    boolean hasNoneDisconnected() {
        return disconnected.isEmpty();
    }

    /** Waits until {@code condition} holds. If it never does, the failure names {@code what}. */
    static void await(String what, BooleanSupplier condition) {
        Eventually.holds(what, LIMIT, condition::getAsBoolean);
    }

    @Override
    public void close() {
        transport.close();
    }
}
