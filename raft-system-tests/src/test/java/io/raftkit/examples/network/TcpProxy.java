package io.raftkit.examples.network;

import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.Hello;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Listens at the address of a node that the others know, and forwards connections to the node with the {@link
 * LinkQuality} that is set for each direction. It decodes only the first frame of a connection, which names the node
 * that connects.
 */
final class TcpProxy implements AutoCloseable {
    private static final int SEGMENT_BYTES = 1460;
    private static final int WINDOW_SEGMENTS = 4096;

    private final NodeId self;
    private final int target;
    private final long seed;
    private final ServerSocket listening;
    private final Map<Direction, LinkQuality> links;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /** One direction between two nodes. */
    record Direction(NodeId from, NodeId to) {}

    private record Segment(Bytes bytes, long arrivalNanos) {}

    /** One direction of a connection, with the bytes in flight. */
    private static final class Flow {
        private final Direction direction;
        private final SplittableRandom random;
        private final BlockingQueue<Segment> segments = new LinkedBlockingQueue<>(WINDOW_SEGMENTS);

        Flow(Direction direction, SplittableRandom random) {
            this.direction = direction;
            this.random = random;
        }
    }

    /** Listens on {@code port} and forwards to node {@code self} at port {@code target}. */
    TcpProxy(NodeId self, int port, int target, Map<Direction, LinkQuality> links, long seed) throws IOException {
        this.self = self;
        this.target = target;
        this.links = links;
        this.seed = seed;
        this.listening = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        start("proxy of " + self, this::accept);
    }

    private static void start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        for (int number = 0; !listening.isClosed(); number++) {
            try {
                Connection connection = new Connection(listening.accept(), seed + number);
                connections.add(connection);
                start("proxy of " + self, connection::open);
            } catch (IOException e) {
                // The proxy was closed.
            }
        }
    }

    /** Closes connections that have lost bytes, because a receiver could not decode the rest. */
    void closeBroken() {
        connections.stream().filter(each -> each.hasLostBytes).forEach(Connection::close);
    }

    @Override
    public void close() throws IOException {
        listening.close();
        connections.forEach(Connection::close);
    }

    /** A connection to the node, and the one that it was accepted from. */
    private final class Connection {
        private final Socket client;
        private final long seed;
        private volatile Socket node = new Socket();
        private volatile boolean hasLostBytes;

        Connection(Socket client, long seed) {
            this.client = client;
            this.seed = seed;
        }

        /** Reads the name of the node that connects, then forwards in both directions. */
        void open() {
            try {
                client.setTcpNoDelay(true);
                DataInputStream in = new DataInputStream(client.getInputStream());
                int length = in.readInt();
                if (length < 0 || length > HandshakeCodec.MAX_BYTES) {
                    throw new IOException("no handshake");
                }
                byte[] frame = new byte[4 + length];
                in.readFully(frame, 4, length);
                frame[2] = (byte) (length >> 8);
                frame[3] = (byte) length;
                Hello hello = HandshakeCodec.decodeHello(Bytes.wrap(frame).slice(4));
                Socket connected = new Socket(InetAddress.getLoopbackAddress(), target);
                connected.setTcpNoDelay(true);
                node = connected;
                Direction toNode = new Direction(hello.from().id(), self);
                Direction fromNode = new Direction(self, hello.from().id());
                forward(toNode, frame, in, connected.getOutputStream());
                forward(fromNode, new byte[0], connected.getInputStream(), client.getOutputStream());
            } catch (IOException | MalformedMessageException e) {
                close();
            }
        }

        private void forward(Direction direction, byte[] first, InputStream in, OutputStream out) {
            Flow flow = new Flow(direction, new SplittableRandom(seed ^ direction.hashCode()));
            start("proxy " + direction + " in", () -> read(first, in, flow));
            start("proxy " + direction + " out", () -> write(flow.segments, out));
        }

        private void read(byte[] first, InputStream in, Flow flow) {
            try {
                for (byte[] bytes = first; ; bytes = next(in)) {
                    if (bytes.length > 0) {
                        send(bytes, flow);
                    }
                }
            } catch (IOException e) {
                // One side has closed the connection; the other one follows below.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                close();
            }
        }

        private byte[] next(InputStream in) throws IOException {
            byte[] buffer = new byte[SEGMENT_BYTES];
            int count = in.read(buffer);
            if (count < 0) {
                throw new IOException("end of stream");
            }
            return Arrays.copyOf(buffer, count);
        }

        private void send(byte[] bytes, Flow flow) throws IOException, InterruptedException {
            LinkQuality quality = links.getOrDefault(flow.direction, LinkQuality.PERFECT);
            if (quality.isBlackHole() || hasLostBytes) {
                hasLostBytes = true;
                return;
            }
            long millis = quality.delayMillis(flow.random);
            if (millis == LinkQuality.NEVER) {
                throw new IOException("too many lost segments");
            }
            flow.segments.put(
                    new Segment(Bytes.wrap(bytes), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis)));
        }

        /** Keeps the order, as TCP does: a late segment delays those behind it. */
        private void write(BlockingQueue<Segment> segments, OutputStream out) {
            try {
                while (!client.isClosed()) {
                    Segment next = segments.poll(100, TimeUnit.MILLISECONDS);
                    if (next != null) {
                        TimeUnit.NANOSECONDS.sleep(next.arrivalNanos - System.nanoTime());
                        next.bytes.writeTo(out);
                    }
                }
            } catch (IOException e) {
                close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        void close() {
            connections.remove(this);
            for (Socket each : new Socket[] {client, node}) {
                try {
                    each.close();
                } catch (IOException e) {
                    // The socket is closed all the same.
                }
            }
        }
    }
}
