package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.STRANGER;
import static io.raftkit.transport.netty.Messages.large;
import static io.raftkit.transport.netty.TestServer.await;
import static io.raftkit.transport.netty.TestServer.steady;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.HelloResponse.Welcome;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A slow peer loses its own connection, uses a bounded amount of memory, and delays no other peer. */
@Timeout(1800)
@Tag("full")
class SlowPeerIT extends TwoServers {
    private static final int MIB = 1 << 20;

    /**
     * Sends {@code content} on each slow connection, one byte at a time, and has the two servers exchange messages
     * after each byte. Stops when all slow connections are closed.
     *
     * @return the number of exchanges
     */
    private long exchangesWhile(List<RawConnection> slow, Bytes content) {
        long exchanges = 0;
        for (int at = 0; at < content.length() && !slow.isEmpty(); at++) {
            byte[] next = {content.at(at)};
            slow.removeIf(connection -> !accepts(connection, next));
            for (int i = 0; i < 20; i++) {
                exchange();
                exchanges++;
            }
        }
        return exchanges;
    }

    private static boolean accepts(RawConnection connection, byte[] bytes) {
        try {
            connection.write(bytes);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void aSlowHandshakeTimesOutAndDelaysNoOtherPeer() throws Exception {
        restart(steady().handshakeTimeout(Duration.ofMillis(500)).build());
        List<RawConnection> slow = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            RawConnection connection = RawConnection.to(one);
            connection.write(ByteBuffer.allocate(Integer.BYTES)
                    .putInt(HandshakeCodec.MAX_BYTES)
                    .array());
            slow.add(connection);
        }
        // The handshake never completes: it is shorter than the length that was announced.
        long exchanges = exchangesWhile(slow, Bytes.wrap(new byte[HandshakeCodec.MAX_BYTES - 1]));
        assertThat(slow).isEmpty();
        assertThat(exchanges).isPositive();
    }

    @Test
    void aSlowLongMessageDelaysNoOtherPeer() throws Exception {
        List<RawConnection> slow = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            RawConnection connection = RawConnection.to(one);
            assertThat(connection.greet(RawConnection.hello(NodeId.of("slow" + i), N1)))
                    .isInstanceOf(Welcome.class);
            connection.write(ByteBuffer.allocate(Integer.BYTES).putInt(4 * MIB).array());
            slow.add(connection);
        }
        assertThat(exchangesWhile(slow, Bytes.wrap(new byte[50]))).isEqualTo(50 * 20);
        for (RawConnection connection : slow) {
            connection.close();
        }
        assertTheyExchangeMessages();
    }

    @Test
    void aPeerThatSendsKeepAlivesButReadsNothingIsDisconnected() throws Exception {
        restart(steady().maxQueuedBytes(16 * MIB)
                .idleTimeout(Duration.ofSeconds(1))
                .build());
        try (ServerSocket listening = LoopbackPorts.listen()) {
            Endpoint deaf = new Endpoint(STRANGER, "127.0.0.1:" + listening.getLocalPort());
            one.transport.reconfigure(CLUSTER, List.of(one.endpoint(), two.endpoint(), deaf), List.of());
            try (RawConnection connection = RawConnection.welcomeNext(listening, STRANGER)) {
                await("the connection to be closed", () -> {
                    one.transport.send(STRANGER, large(1, MIB));
                    assertThat(one.transport.queuedBytes(STRANGER)).isLessThanOrEqualTo(16L * MIB);
                    return !accepts(connection, new byte[Integer.BYTES]);
                });
            }
            await("queued messages to be dropped", () -> one.transport.queuedBytes(STRANGER) == 0);
        }
        assertTheyExchangeMessages();
    }

    @Test
    void aVoteOfOneGroupWaitsBehindFewEntriesOfAnother() throws Exception {
        assumeTrue(Epoll.isAvailable(), "only epoll can limit the unsent bytes in the kernel");
        restart(steady().io(NettyIo.EPOLL).build());
        try (ServerSocket listening = LoopbackPorts.listen()) {
            listening.setReceiveBufferSize(32 << 10);
            Endpoint slow = new Endpoint(STRANGER, "127.0.0.1:" + listening.getLocalPort());
            one.transport.reconfigure(CLUSTER, List.of(one.endpoint(), two.endpoint(), slow), List.of());
            try (RawConnection connection = RawConnection.welcomeNext(listening, STRANGER)) {
                await(
                        "the connection",
                        () -> one.transport.link(STRANGER).orElseThrow().isConnected());
                Envelope vote = Messages.numbered(1);
                one.transport.send(STRANGER, vote);
                assertThat(connection.readMessage()).isEqualTo(vote);
                for (int i = 0; i < 100; i++) {
                    one.transport.send(
                            STRANGER,
                            new Envelope(
                                    GroupId.of("busy"),
                                    CLUSTER,
                                    large(1, 64 << 10).message()));
                    exchange(); // the event loop has meanwhile written as much as the buffers take
                }
                one.transport.send(STRANGER, vote);
                int before = 0;
                while (!connection.readMessage().equals(vote)) {
                    before++;
                }
                assertThat(before).as("messages of 64 KiB before the vote").isBetween(1, 6);
            }
        }
    }
}
