package io.raftkit.spi;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Callbacks that were queued while a lock was held, and run after its release, in the order in which they were added.
 *
 * <p>One thread at a time runs them, also those that other threads have added. A callback may add further callbacks and
 * call {@link #run}: the added ones run after that callback returns.
 */
public final class DeferredCallbacks {
    // Guarded by this, which is not held while a callback runs.
    private final Queue<Runnable> callbacks = new ArrayDeque<>();
    private boolean isRunning;

    /** An empty queue. */
    public DeferredCallbacks() {}

    /** Queues a callback. Does not run it. */
    public synchronized void add(Runnable callback) {
        callbacks.add(callback);
    }

    /** Runs all queued callbacks, unless another call does so already. Call it without holding a lock. */
    public void run() {
        for (Runnable next = begin(); next != null; next = begin()) {
            try {
                next.run();
            } finally {
                end();
            }
        }
    }

    private synchronized @Nullable Runnable begin() {
        Runnable next = isRunning ? null : callbacks.poll();
        isRunning |= next != null;
        return next;
    }

    private synchronized void end() {
        isRunning = false;
    }
}
