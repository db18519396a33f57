package io.raftkit.runtime.node;

import io.raftkit.spi.EventLoop;

/**
 * Delays a batch of requests briefly, until the clients that were just answered have sent their next ones. Otherwise
 * the first of them starts a sync or a round of heartbeats for itself, and the others need a second one.
 *
 * <p>The next request of a single client ends the wait at once, because it is the only one awaited. If the awaited
 * requests do not arrive in time, the clients do not work in this way, and the next batches are not delayed.
 * Thread-safe.
 */
final class Linger {
    /** A batch of this size is large enough: the fixed costs no longer matter. */
    static final int MAX_AWAITED = 256;

    /** After a timeout, this many answered batches cause no delay. */
    static final int PAUSE_BATCHES = 16;

    private final EventLoop raft;
    private final long maxNanos;
    private final Runnable onTimeout;

    // Written under the lock of this object. The volatile ones are read without it for each request.
    private volatile int awaited;
    private volatile boolean isTimerSet;
    private long deadline;
    private int pause;

    /**
     * Creates a linger that awaits nothing.
     *
     * @param maxNanos how long after an answer a batch may be delayed; 0 for never
     * @param onTimeout runs on the raft loop when a delayed batch may be due
     */
    Linger(EventLoop raft, long maxNanos, Runnable onTimeout) {
        this.raft = raft;
        this.maxNanos = maxNanos;
        this.onTimeout = onTimeout;
    }

    /** Notes that so many requests are about to be answered. */
    synchronized void answering(int requests) {
        if (maxNanos == 0 || requests == 0) {
            return;
        }
        long now = raft.nanoTime();
        expire(now);
        if (pause > 0) {
            pause--;
            return;
        }
        if (awaited == 0) {
            deadline = now + maxNanos;
        }
        awaited = Math.min(MAX_AWAITED, awaited + requests);
    }

    /** Counts a new request. Returns whether it is the last one that was awaited. */
    boolean arrived() {
        if (awaited == 0) {
            return false;
        }
        synchronized (this) {
            int before = awaited;
            awaited = Math.max(0, before - 1);
            return before == 1;
        }
    }

    /** Whether the raft loop is delaying a batch and has a timer for it, so that a new request need not wake it. */
    boolean isDelaying() {
        return awaited > 0 && isTimerSet;
    }

    /** Whether to delay the requests that have arrived. If so, {@code onTimeout} runs by the deadline. */
    synchronized boolean delays() {
        if (awaited == 0) {
            return false;
        }
        long now = raft.nanoTime();
        expire(now);
        if (awaited > 0 && !isTimerSet) {
            isTimerSet = true;
            raft.schedule(deadline - now, this::timedOut);
        }
        return awaited > 0;
    }

    private void expire(long now) {
        if (awaited > 0 && now >= deadline) {
            awaited = 0;
            pause = PAUSE_BATCHES;
        }
    }

    private void timedOut() {
        synchronized (this) {
            isTimerSet = false;
        }
        onTimeout.run();
    }
}
