package io.raftkit.runtime.node;

import io.raftkit.spi.EventLoop;

/**
 * Delays a batch of requests briefly, until the clients that were just answered have sent their next ones. Otherwise
 * the first of them starts a sync or a round of heartbeats for itself, and the others need a second one.
 *
 * <p>The next request of a single client ends the wait at once, because it is the only one awaited. If the awaited
 * requests do not arrive in time, the clients do not work in this way, and the next batches are not delayed.
 *
 * <p>Many remote clients need longer, because each answer and each request is a system call. So a wait stretches with
 * the number of answers, as long as {@link LingerTuner} measures a gain. Thread-safe.
 */
final class Linger {
    /** The most requests to wait for. In a batch of this size, the fixed costs no longer matter. */
    static final int MAX_AWAITED = 256;

    /**
     * After the awaited requests have failed to arrive in time, this many calls of {@link #answering} start no wait.
     */
    static final int PAUSE_BATCHES = 16;

    /** When the wait is extended for many clients, it may last this long for each request that was answered. */
    private static final long NANOS_PER_ANSWER = 100_000;

    private final LingerTuner tuner = new LingerTuner();
    private final EventLoop raft;
    private final long usualNanos;
    private final long maxNanos;
    private final Runnable onTimeout;

    // Written under the lock of this object. The volatile ones are read without it for each request.
    private volatile int awaited;
    private volatile boolean isTimerSet;
    private long began;
    private long answered;
    private long deadline;
    private int pause;

    /**
     * Creates an instance that awaits no requests yet.
     *
     * @param usualNanos how long after an answer a batch may be delayed if the wait is not extended
     * @param maxNanos the longest delay when the wait is extended for many clients; 0 disables all delays
     * @param onTimeout runs on the raft loop when a delayed batch may be due
     */
    Linger(EventLoop raft, long usualNanos, long maxNanos, Runnable onTimeout) {
        this.raft = raft;
        this.usualNanos = usualNanos;
        this.maxNanos = maxNanos;
        this.onTimeout = onTimeout;
    }

    /** Records that this many requests are about to be answered. */
    synchronized void answering(int requests) {
        if (maxNanos == 0 || requests == 0) {
            return;
        }
        long now = raft.nanoTime();
        expire(now);
        boolean stretches = tuner.stretchesAfter(requests, now);
        if (pause > 0) {
            pause--;
            return;
        }
        if (awaited == 0) {
            began = now;
            answered = 0;
        }
        answered += requests;
        long stretched = stretches ? Math.min(maxNanos, answered * NANOS_PER_ANSWER) : 0;
        deadline = began + Math.max(usualNanos, stretched);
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
            // Wait at most usualNanos: a later, shorter wait may reuse this timer, which must not fire late for it.
            raft.schedule(Math.min(deadline - now, usualNanos), this::timedOut);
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
