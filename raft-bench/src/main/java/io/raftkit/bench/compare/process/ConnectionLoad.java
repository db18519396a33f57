package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Clients of key-value servers, on one thread. Each has a connection of its own, and sends its next request when it has
 * the response to the last.
 */
public final class ConnectionLoad {
    /** The kind of the clients' requests. */
    public enum Kind {
        PUT,
        GET
    }

    /** The size of each send and receive buffer, which is more than a server sends at once. */
    private static final int BUFFER_BYTES = 64 << 10;

    private static final int SILENCE_MILLIS = 10_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Integer> ports;
    private final int connections;
    private final Supplier<ClientProtocol> protocol;
    private final int keys;
    private final byte[] value;

    /**
     * Clients of servers on this host.
     *
     * @param ports of the servers, each of which gets its share of the clients
     */
    ConnectionLoad(List<Integer> ports, int connections, Supplier<ClientProtocol> protocol, int keys, int valueBytes) {
        this.ports = ports;
        this.connections = connections;
        this.protocol = protocol;
        this.keys = keys;
        this.value = new byte[valueBytes];
    }

    private final class Connection implements AutoCloseable {
        private final SocketChannel socket;
        private final ClientProtocol protocol;
        private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
        private final ByteBuffer sent = ByteBuffer.allocateDirect(BUFFER_BYTES);
        private Completion completion = failure -> {};

        Connection(int port, Selector selector) throws IOException {
            this.socket = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            this.protocol = ConnectionLoad.this.protocol.get();
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.configureBlocking(false);
            socket.register(selector, SelectionKey.OP_READ, this);
            protocol.greet(sent);
        }

        void begin(Kind kind, long number, Completion done) throws IOException {
            String key = "bench-" + number;
            if (kind == Kind.PUT) {
                protocol.put(key, value, sent);
            } else {
                protocol.get(key, sent);
            }
            completion = done;
            flush();
        }

        private void flush() throws IOException {
            sent.flip();
            while (sent.hasRemaining()) {
                socket.write(sent);
            }
            sent.clear();
        }

        /** Reads what has arrived; returns whether the response is complete. */
        boolean receive() throws IOException {
            if (socket.read(received) < 0) {
                throw new IOException("the server has closed a connection");
            }
            received.flip();
            boolean isComplete = protocol.receive(received, sent);
            received.compact();
            if (!isComplete) {
                flush();
            }
            return isComplete;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** The connections of one run. A request uses the idle connection that received its response last. */
    private final class Connections implements Client, AutoCloseable {
        private final Selector selector = Selector.open();
        private final List<Connection> all = new ArrayList<>();
        private final Deque<Connection> idle = new ArrayDeque<>();
        private final Deque<Connection> readable = new ArrayDeque<>();
        private final Kind kind;
        private final LongUnaryOperator key;

        Connections(Kind kind, LongUnaryOperator key) throws IOException {
            this.kind = kind;
            this.key = key;
            try {
                for (int i = 0; i < connections; i++) {
                    all.add(new Connection(ports.get(i % ports.size()), selector));
                }
            } catch (IOException e) {
                close();
                throw e;
            }
            idle.addAll(all);
        }

        @Override
        public void send(long number, Completion completion) {
            try {
                idle.pop().begin(kind, key.applyAsLong(number), completion);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean receive() {
            try {
                if (readable.isEmpty()
                        && selector.select(ready -> readable.add((Connection) ready.attachment()), SILENCE_MILLIS)
                                == 0) {
                    throw new IOException("no server has answered for " + SILENCE_MILLIS + " ms");
                }
                Connection connection = readable.remove();
                if (connection.receive()) {
                    idle.push(connection);
                    connection.completion.done(null);
                }
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            selector.close();
            for (Connection connection : all) {
                connection.close();
            }
        }
    }

    /** Sets each key once. */
    void fill() throws IOException {
        try (Connections client = new Connections(Kind.PUT, number -> number)) {
            LoadGenerator.sendEach(client, keys, connections);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Sends requests for some time, and returns how long each took, in nanoseconds. */
    public Histogram run(Kind kind, Duration time) throws IOException {
        try (Connections client = new Connections(kind, number -> random.nextInt(keys))) {
            return new LoadGenerator.ClosedLoop(new Leadership(client, () -> client), connections)
                    .run(Window.startingNow(0, time.toMillis()))
                    .fromIntended();
        }
    }
}
