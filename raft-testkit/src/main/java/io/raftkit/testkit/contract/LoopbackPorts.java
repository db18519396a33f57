package io.raftkit.testkit.contract;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Ports for servers under test, which belong to the test until its JVM exits.
 *
 * <p>Each is held by a socket that is bound and does not listen. The operating system gives it to no other process, not
 * even while the server is down, and refuses connections until the server listens. A server may run in a process of its
 * own, and must set {@code SO_REUSEADDR}, as servers in Java do on Linux and macOS.
 */
public final class LoopbackPorts {
    private static final Queue<Socket> HOLDERS = new ConcurrentLinkedQueue<>();

    private static final int CLOSED = next();

    private LoopbackPorts() {}

    /** A port on which nothing listens yet, on any loopback address. */
    public static int next() {
        try {
            Socket holder = new Socket();
            HOLDERS.add(holder);
            holder.setReuseAddress(true);
            holder.bind(new InetSocketAddress(0));
            return holder.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Several ports as {@link #next()} returns them. */
    public static List<Integer> next(int count) {
        return Stream.generate(LoopbackPorts::next).limit(count).toList();
    }

    /** A socket that listens on a newly reserved loopback port. */
    public static ServerSocket listen() throws IOException {
        return new ServerSocket(next(), 50, InetAddress.getLoopbackAddress());
    }

    /** An endpoint with a newly reserved loopback port, on which nothing listens yet. */
    public static Endpoint endpoint(NodeId id) {
        return new Endpoint(id, "127.0.0.1:" + next());
    }

    /** An address at which nothing ever listens, the same each time: connections to it are refused. */
    public static Endpoint closed(NodeId id) {
        return new Endpoint(id, "127.0.0.1:" + CLOSED);
    }
}
