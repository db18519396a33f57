package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.hello;
import static io.raftkit.transport.netty.Messages.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.Hello;
import io.raftkit.codec.HelloResponse.Welcome;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.codec.MessageCodec;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Random and mutated frames: each is either accepted as a message or closes its own connection, and has no other
 * effect. {@code -Draftkit.seed} selects other frames.
 */
@Timeout(1800)
@Tag("full")
class FuzzIT extends TwoServers {
    private static final int CLIENTS = 10;
    private static final int MESSAGES = 900;
    private static final int HANDSHAKES = 1_000;
    private static final long SEED = Long.getLong("raftkit.seed", 20_261_128);
    private static final long FIRST_MARK = 1L << 50;

    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();

    /** Names an address that cannot be parsed: the server that receives it connects to none. */
    private static Hello helloOf(String id) {
        return hello(CLUSTER, new Endpoint(NodeId.of(id), "nowhere"), N1);
    }

    @Test
    void randomMessages() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                String name = "client" + i;
                Corpus corpus = Corpus.read(SEED + i);
                clients.add(threads.submit(() -> {
                    sendFrames(name, corpus);
                    return null;
                }));
            }
            for (Future<?> client : clients) {
                client.get();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(accepted.get() + closed.get()).isEqualTo(CLIENTS * MESSAGES);
        assertThat(accepted).as("accepted frames").hasValueGreaterThan(CLIENTS * MESSAGES / 20);
        assertThat(closed).as("closed connections").hasValueGreaterThan(CLIENTS * MESSAGES / 20);
        assertTheyExchangeMessages();
    }

    /** Sends frames of the corpus. Connects again whenever the server closes the connection. */
    private void sendFrames(String name, Corpus corpus) throws Exception {
        RawConnection connection = connect(name);
        for (int i = 0; i < MESSAGES; i++) {
            byte[] frame = i < corpus.frames().size() ? corpus.frames().get(i) : corpus.next();
            if (isAccepted(connection, frame, NodeId.of(name), FIRST_MARK + i)) {
                accepted.incrementAndGet();
            } else {
                closed.incrementAndGet();
                connection.close();
                connection = connect(name);
            }
        }
        connection.close();
    }

    private RawConnection connect(String name) throws Exception {
        RawConnection connection = RawConnection.to(one);
        assertThat(connection.greet(helloOf(name))).isInstanceOf(Welcome.class);
        return connection;
    }

    /** Sends {@code frame}, and a valid message after it: either that arrives, or the connection is closed. */
    private boolean isAccepted(RawConnection connection, byte[] frame, NodeId from, long mark) throws IOException {
        try {
            connection.writeFrame(Bytes.wrap(frame));
            connection.writeFrame(MessageCodec.encode(numbered(mark)).toBytes());
        } catch (IOException e) {
            // The server has closed the connection.
        }
        long start = System.nanoTime();
        while (one.lastNumber(from) != mark) {
            if (connection.isClosedByNow()) {
                return one.lastNumber(from) == mark;
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("time waited for message %d from %s, or for the end of its connection", mark, from)
                    .isLessThan(TestServer.LIMIT);
        }
        return true;
    }

    @Test
    void randomHandshakesAndLengths() throws Exception {
        Corpus corpus = Corpus.read(SEED);
        for (int i = 0; i < HANDSHAKES; i++) {
            try (RawConnection connection = RawConnection.to(one)) {
                byte[] hello = corpus.mutated(
                        HandshakeCodec.encode(helloOf("stranger")).toByteArray());
                assertThat(namesAnAddress(hello)).isFalse();
                int length = i % 3 == 0 ? Integer.MIN_VALUE >>> i % 40 : hello.length;
                connection.write(ByteBuffer.allocate(Integer.BYTES + hello.length)
                        .putInt(length)
                        .put(hello)
                        .array());
                connection.reset();
            }
        }
        assertTheyExchangeMessages();
    }

    private static boolean namesAnAddress(byte[] hello) {
        try {
            HostPort.parse(HandshakeCodec.decodeHello(Bytes.wrap(hello)).from().address());
            return true;
        } catch (MalformedMessageException | IllegalArgumentException e) {
            return false;
        }
    }

    @Test
    void invalidLengthsOfMessages() throws Exception {
        for (int length : new int[] {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, (4 << 20) + 1}) {
            try (RawConnection connection = connect("stranger")) {
                connection.write(
                        ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
                assertThat(connection.isClosedByPeer()).isTrue();
            }
        }
        assertTheyExchangeMessages();
    }
}
