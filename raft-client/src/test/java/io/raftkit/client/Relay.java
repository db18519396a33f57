package io.raftkit.client;

import io.raftkit.model.Endpoint;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Forwards TCP connections to a server on loopback. It can fall silent, or limit the rate towards the server. */
final class Relay implements AutoCloseable {
    private final List<Endpoint> servers;
    private final ServerSocket listening;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicLong bytesToServer = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean isSilent;
    private volatile long bytesPerSecond;

    private interface Task {
        void run() throws IOException;
    }

    Relay(Endpoint server) throws IOException {
        this(List.of(server));
    }

    /** A load balancer that takes the servers in turn, also those that are down. */
    Relay(List<Endpoint> servers) throws IOException {
        this.servers = servers;
        this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    /** The server's id with the address of this relay. */
    Endpoint endpoint() {
        return new Endpoint(servers.get(0).id(), address());
    }

    String address() {
        return ":" + listening.getLocalPort();
    }

    void silence() {
        isSilent = true;
    }

    void limit(long rate) {
        bytesPerSecond = rate;
    }

    long bytesToServer() {
        return bytesToServer.get();
    }

    /** In both directions. */
    long bytes() {
        return bytes.get();
    }

    /** All that were ever made. */
    int connections() {
        return sockets.size() / 2;
    }

    private void accept() throws IOException {
        for (int turn = 0; ; turn++) {
            Socket client = listening.accept();
            try {
                forward(client, servers.get(turn % servers.size()));
            } catch (IOException e) {
                client.close();
            }
        }
    }

    private void forward(Socket client, Endpoint server) throws IOException {
        Socket target = new Socket(
                InetAddress.getLoopbackAddress(),
                HostPort.parse(server.address()).port());
        sockets.add(client);
        sockets.add(target);
        client.setTcpNoDelay(true);
        target.setTcpNoDelay(true);
        start(() -> copy(client, target, true));
        start(() -> copy(target, client, false));
    }

    private void copy(Socket from, Socket to, boolean isToServer) throws IOException {
        byte[] buffer = new byte[16 << 10];
        try (from;
                to) {
            InputStream source = from.getInputStream();
            for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
                bytes.addAndGet(count);
                if (isToServer) {
                    bytesToServer.addAndGet(count);
                    LockSupport.parkNanos(bytesPerSecond == 0 ? 0 : TimeUnit.SECONDS.toNanos(count) / bytesPerSecond);
                }
                if (!isSilent) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        }
    }

    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // A side has closed its socket.
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listening.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
