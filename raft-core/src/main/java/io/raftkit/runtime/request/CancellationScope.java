package io.raftkit.runtime.request;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client of a port whose futures must not be cancelled, such as those of HTTP routes. Once it has left, its queries
 * are refused if they have had to wait for other queries.
 */
public final class CancellationScope {
    private static final ThreadLocal<@Nullable CancellationScope> CURRENT = new ThreadLocal<>();

    private volatile boolean hasLeft;

    /** Runs {@code request}. The queries that it starts on this thread belong to this caller. */
    public <T> T call(Supplier<T> request) {
        CancellationScope outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return request.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** The client no longer waits. */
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
