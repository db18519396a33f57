package io.raftkit.server.engine;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The limits that all connections of an {@link HttpApi} share. Used on its event loop.
 *
 * <p>Connections that wait for their client are counted apart from requests that the cluster processes, so that idle or
 * slow clients do not keep out other clients.
 */
final class HttpLimits {
    /** The time for a client to begin a request, to send its body, or to read a part of the answer. */
    static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30);

    static final int MAX_CONCURRENT = 1024;
    static final int MAX_SILENT = 1024;

    /** The memory that a connection needs in addition to a body. */
    static final int CONNECTION_BYTES = 16 << 10;

    /** A longer answer is one of the {@link LongAnswers}, and is written in parts of this size. */
    static final int PART_BYTES = 64 << 10;

    /** Connections that wait for their next request, or for the rest of a refused one; each counts as 1. */
    final ClientWaits silent;

    /**
     * Connections that are receiving a request body; limited in bytes, because each body needs memory until it is
     * complete.
     */
    final ClientWaits uploads;

    /** Connections whose client has not read the answer yet; limited in bytes, not counting {@link #longAnswers}. */
    final ClientWaits answers;

    final LongAnswers longAnswers;

    /** Requests that wait for the response of the application's {@code RequestHandler}. */
    final PendingRequests pending;

    /** Requests to the server's own routes. They count apart, so that an operator can see and end an overload. */
    final PendingRequests pendingOfServer;

    /** Whether the server is stopping, so that a connection closes after its answer unless more data has arrived. */
    boolean isStopping;

    /** @param clock in nanoseconds */
    HttpLimits(long heapBytes, LongSupplier clock) {
        silent = new ClientWaits(MAX_SILENT, CLIENT_TIMEOUT, clock);
        pending = new PendingRequests(MAX_CONCURRENT, CLIENT_TIMEOUT, clock);
        pendingOfServer = new PendingRequests(MAX_CONCURRENT, CLIENT_TIMEOUT, clock);
        long bytes = heapBytes / 4;
        uploads = new ClientWaits(bytes, CLIENT_TIMEOUT, clock);
        answers = new ClientWaits(bytes, CLIENT_TIMEOUT, clock);
        longAnswers = new LongAnswers(bytes);
    }

    /** Aborts all waits that have timed out. Call it about once a second. */
    void expire() {
        silent.expire();
        uploads.expire();
        answers.expire();
    }
}
