package io.raftkit.runtime.request;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a client has disconnected, for callers such as HTTP routes whose futures must not be cancelled. After
 * {@link #leave}, the client's queries are refused if they had to queue behind other queries.
 *
 * <p>The scope is thread-local, because it passes through the application's route. {@code HttpConnection} of
 * raft-server sets it around a route, and {@code Read} keeps it when a query is created. {@code ReadQueue} and
 * {@code QueryPool} later ask that {@code Read}.
 */
public final class CancellationScope {
    private static final ThreadLocal<@Nullable CancellationScope> CURRENT = new ThreadLocal<>();

    private volatile boolean hasLeft;

    /** Runs {@code request}. The queries that it starts on this thread belong to this scope. */
    public <T> T call(Supplier<T> request) {
        CancellationScope outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return request.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Records that the client has disconnected, and no longer waits for answers. */
    public void leave() {
        hasLeft = true;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    static @Nullable CancellationScope current() {
        return CURRENT.get();
    }
}
