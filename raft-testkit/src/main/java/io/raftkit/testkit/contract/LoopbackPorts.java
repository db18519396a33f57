package io.raftkit.testkit.contract;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Ports for servers under test. No port is returned twice in one JVM.
 *
 * <p>On Linux, each is held until the JVM exits, by a socket that is bound and does not listen. The operating system
 * gives it to no other process, not even while the server is down, and refuses connections until the server listens. A
 * server may run in a process of its own, and must set {@code SO_REUSEADDR}, as servers in Java do there.
 *
 * <p>On other systems, a port is free when it is returned, and another process may take it. Windows would let no server
 * listen on a held port, and macOS would let connections to it time out.
 */
public final class LoopbackPorts {
    private static final Queue<Socket> HOLDERS = new ConcurrentLinkedQueue<>();

    private static final Set<Integer> RETURNED = ConcurrentHashMap.newKeySet();
    private static final int MAX_ATTEMPTS = 65_536;
    private static final boolean HOLDS = "Linux".equals(System.getProperty("os.name")) && canListenOnAHeldPort();

    private static final int CLOSED = next();

    private LoopbackPorts() {}

    /** A port on which nothing listens yet, on any loopback address. */
    public static int next() {
        return reserve(HOLDS);
    }

    static int reserve(boolean holds) {
        try {
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                Socket holder = new Socket();
                int port = bind(holder);
                if (holds) {
                    HOLDERS.add(holder);
                } else {
                    holder.close();
                }
                if (RETURNED.add(port)) {
                    return port;
                }
            }
            throw new BindException("no unused port is left after " + RETURNED.size() + " ports");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int bind(Socket holder) throws IOException {
        holder.setReuseAddress(true);
        holder.bind(new InetSocketAddress(0));
        return holder.getLocalPort();
    }

    private static boolean canListenOnAHeldPort() {
        try (Socket holder = new Socket()) {
            new ServerSocket(bind(holder), 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException e) {
            return false;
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
