package io.raftkit.bench.compare.process;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards TCP connections to a port on loopback, and delays the bytes in each direction. It loses nothing, and TCP's
 * own acknowledgements are not delayed, so congestion control plays no part.
 */
final class DelayingProxy implements AutoCloseable {
    private static final int READ_BYTES = 128 << 10;

    /**
     * The most bytes that are held back in each direction of a connection. At a delay of 10 ms, this allows 1.6 GB a
     * second.
     */
    private static final int MAX_HELD_BYTES = 16 << 20;

    private final ServerSocket listening;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final int target;
    private final long delayNanos;

    /** Listens on {@code port}, and forwards to the port {@code target} with this delay each way. */
    DelayingProxy(int port, int target, Duration delay) throws IOException {
        this.listening = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        this.target = target;
        this.delayNanos = delay.toNanos();
        start("proxy to " + target, this::accept);
    }

    int port() {
        return listening.getLocalPort();
    }

    private static void start(String name, Runnable task) {
        Thread.ofPlatform().name(name).daemon().start(task);
    }

    private void accept() {
        try {
            while (true) {
                forward(listening.accept());
            }
        } catch (IOException e) {
            // The proxy was closed.
        } finally {
            sockets.forEach(DelayingProxy::closeQuietly);
        }
    }

    private void forward(Socket client) {
        Socket server;
        try {
            server = new Socket(InetAddress.getLoopbackAddress(), target);
        } catch (IOException e) {
            closeQuietly(client); // The server does not listen yet, and the client will try again.
            return;
        }
        for (Direction direction : new Direction[] {new Direction(client, server), new Direction(server, client)}) {
            sockets.add(direction.from);
            start("proxy reader", direction::read);
            start("proxy writer", direction::write);
        }
    }

    /** Bytes to write at a time of {@link System#nanoTime}. A chunk without bytes ends the connection. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Chunk(byte[] bytes, long due) {}

    private final class Direction {
        private final BlockingQueue<Chunk> held = new LinkedBlockingQueue<>();
        private final Semaphore room = new Semaphore(MAX_HELD_BYTES);
        private final Socket from;
        private final Socket to;

        Direction(Socket from, Socket to) {
            this.from = from;
            this.to = to;
        }

        void read() {
            byte[] buffer = new byte[READ_BYTES];
            try {
                InputStream input = from.getInputStream();
                for (int count = input.read(buffer); count > 0; count = input.read(buffer)) {
                    room.acquireUninterruptibly(count);
                    hold(Arrays.copyOf(buffer, count));
                }
            } catch (IOException e) {
                // A broken connection ends like a closed one.
            }
            hold(new byte[0]);
        }

        private void hold(byte[] bytes) {
            held.add(new Chunk(bytes, System.nanoTime() + delayNanos));
        }

        void write() {
            try {
                to.setTcpNoDelay(true);
                OutputStream output = to.getOutputStream();
                for (byte[] bytes = awaitDue(); bytes.length > 0; bytes = awaitDue()) {
                    output.write(bytes);
                    room.release(bytes.length);
                }
            } catch (IOException | InterruptedException e) {
                room.release(MAX_HELD_BYTES); // The reader may wait for room, and must notice the end.
            } finally {
                for (Socket socket : new Socket[] {from, to}) {
                    closeQuietly(socket);
                    sockets.remove(socket);
                }
            }
        }

        private byte[] awaitDue() throws InterruptedException {
            Chunk next = held.take();
            while (next.due() - System.nanoTime() > 0) {
                LockSupport.parkNanos(next.due() - System.nanoTime());
            }
            return next.bytes();
        }
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The failure does not matter, because the socket is not used again.
        }
    }

    /** Stops listening, and closes all connections. */
    @Override
    public void close() {
        closeQuietly(listening);
    }
}
