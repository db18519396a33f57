package io.raftkit.transport.netty;

import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.TransportLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts received messages with fields, or of a kind, that only a newer version knows. Logs them at most once a minute.
 * {@link #count} must be called on the event loop.
 */
final class UnknownFieldCounter {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final TransportLog log;
    private final LongSupplier nanoTime;
    private final LongAdder messages = new LongAdder();
    private boolean hasLogged;
    private long loggedAt;

    UnknownFieldCounter(TransportLog log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    /** Counts a message of which {@code skippedBytes} are unknown. */
    void count(NodeId from, int skippedBytes) {
        messages.increment();
        long now = nanoTime.getAsLong();
        if (!hasLogged || now - loggedAt >= MINUTE) {
            hasLogged = true;
            loggedAt = now;
            log.warn("skipped " + skippedBytes + " unknown bytes of a message from " + from
                    + ", which has a newer version; " + messages() + " such messages so far");
        }
    }

    long messages() {
        return messages.sum();
    }
}
