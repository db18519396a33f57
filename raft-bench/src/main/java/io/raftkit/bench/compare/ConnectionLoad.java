package io.raftkit.bench.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Clients of key-value servers, on one thread. Each has a connection of its own, and sends its next request when it has
 * the response to the last.
 */
final class ConnectionLoad {
    /** The kind of the clients' requests. */
    enum Kind {
        PUT,
        GET
    }

    /** More than a server sends at once. */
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
     * @param keys the number of keys
     * @param valueBytes the size of a value
     */
    ConnectionLoad(List<Integer> ports, int connections, Supplier<ClientProtocol> protocol, int keys, int valueBytes) {
        this.ports = ports;
        this.connections = connections;
        this.protocol = protocol;
        this.keys = keys;
        this.value = new byte[valueBytes];
    }

    private final class Client implements AutoCloseable {
        private final SocketChannel socket;
        private final ClientProtocol protocol;
        private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
        private final ByteBuffer sent = ByteBuffer.allocateDirect(BUFFER_BYTES);
        private long begun;

        Client(int port, Selector selector) throws IOException {
            this.socket = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            this.protocol = ConnectionLoad.this.protocol.get();
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.configureBlocking(false);
            socket.register(selector, SelectionKey.OP_READ, this);
            protocol.greet(sent);
        }

        void begin(Kind kind, int number) throws IOException {
            String key = "bench-" + number;
            if (kind == Kind.PUT) {
                protocol.put(key, value, sent);
            } else {
                protocol.get(key, sent);
            }
            begun = System.nanoTime();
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

    /** Sets each key once. */
    void fill() throws IOException {
        int[] next = {0};
        run(Kind.PUT, () -> next[0]++, () -> next[0] < keys, new Histogram(3));
    }

    /** Sends requests for some time, and returns how long each took, in nanoseconds. */
    Histogram run(Kind kind, Duration time) throws IOException {
        Histogram nanos = new Histogram(3);
        long end = System.nanoTime() + time.toNanos();
        run(kind, () -> random.nextInt(keys), () -> System.nanoTime() < end, nanos);
        return nanos;
    }

    private void run(Kind kind, IntSupplier key, BooleanSupplier goesOn, Histogram nanos) throws IOException {
        List<Client> clients = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < connections; i++) {
                clients.add(new Client(ports.get(i % ports.size()), selector));
            }
            for (Client client : clients) {
                client.begin(kind, key.getAsInt());
            }
            int active = connections;
            while (active > 0) {
                if (selector.select(SILENCE_MILLIS) == 0) {
                    throw new IOException("no server has answered for " + SILENCE_MILLIS + " ms");
                }
                for (SelectionKey ready : selector.selectedKeys()) {
                    Client client = (Client) ready.attachment();
                    if (client.receive()) {
                        nanos.recordValue(System.nanoTime() - client.begun);
                        if (goesOn.getAsBoolean()) {
                            client.begin(kind, key.getAsInt());
                        } else {
                            active--;
                        }
                    }
                }
                selector.selectedKeys().clear();
            }
        } finally {
            for (Client client : clients) {
                client.close();
            }
        }
    }
}
