package io.raftkit.server.engine;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The limits that all connections of an {@link HttpApi} share. Used on its event loop.
 *
 * <p>Connections that wait for their client are counted apart from requests that the cluster processes, so that silent
 * or slow clients do not keep out others.
 */
final class HttpLimits {
    /** The time for a client to begin a request, to send its body, or to read the answer. */
    static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30);

    static final int MAX_CONCURRENT = 1024;
    static final int MAX_SILENT = 1024;

    /** The memory that a connection needs in addition to a body. */
    static final int CONNECTION_BYTES = 16 << 10;

    /** Connections without a request. */
    final ClientWaits silent;

    /** Connections that send a body; in bytes, because each body needs memory until it is complete. */
    final ClientWaits uploads;

    /** Connections whose client has not read the answer yet; in bytes, like uploads. */
    final ClientWaits answers;

    /** Requests that wait for their route. */
    final PendingRequests pending;

    /** Whether the server is stopping, so that each answer is the last one of its connection. */
    boolean isStopping;

    /** @param clock in nanoseconds */
    HttpLimits(LongSupplier clock) {
        silent = new ClientWaits(MAX_SILENT, CLIENT_TIMEOUT, clock);
        pending = new PendingRequests(MAX_CONCURRENT, CLIENT_TIMEOUT, clock);
        long bytes = Runtime.getRuntime().maxMemory() / 4;
        uploads = new ClientWaits(bytes, CLIENT_TIMEOUT, clock);
        answers = new ClientWaits(bytes, CLIENT_TIMEOUT, clock);
    }

    /** Aborts all waits that have timed out. Call it about once a second. */
    void expire() {
        silent.expire();
        uploads.expire();
        answers.expire();
    }
}
