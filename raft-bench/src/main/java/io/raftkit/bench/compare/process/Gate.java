package io.raftkit.bench.compare.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Pauses a measuring JVM between its measurement windows, while the JVMs of other libraries measure. The JVM connects
 * to a loopback port of the launcher, and continues when the launcher closes that connection. Neither side polls.
 */
final class Gate implements AutoCloseable {
    private final ServerSocket listener;
    private @Nullable Socket waiting;

    Gate(long timeoutMillis) throws IOException {
        listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        listener.setSoTimeout((int) Math.min(Integer.MAX_VALUE, timeoutMillis));
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Called in the measuring JVM: waits until the launcher calls {@link #giveTurn} to let it continue. */
    static void awaitTurn(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("lost the connection to the launcher", e);
        }
    }

    /** Lets the measuring JVM run until it next calls {@link #awaitTurn}. Returns false if the gate is closed first. */
    boolean giveTurn() throws IOException, TimeoutException {
        if (waiting != null) {
            waiting.close();
        }
        try {
            waiting = listener.accept();
            return true;
        } catch (SocketTimeoutException e) {
            throw new TimeoutException();
        } catch (IOException e) {
            if (listener.isClosed()) {
                return false;
            }
            throw e;
        }
    }

    /** Closes the gate. May be called from any thread. */
    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
