package io.raftkit.runtime.limits;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes in one queue of a node, and tells whether the {@link SharedBudget} of its host allows more.
 * Thread-safe.
 *
 * <p>A queue may grow while it holds less than the host has left. So one queue gets at most half of the budget,
 * {@code n} queues get {@code n / (n + 1)} of it, and a group that is stuck never takes the room of one that works. The
 * host counts whole {@linkplain #SHARE shares} only: the first is guaranteed, and most changes touch no shared memory.
 */
public final class Budget {
    /** The unit of accounting, in bytes. A queue below this size may grow even if the host's budget is exhausted. */
    public static final long SHARE = 4096;

    /** Keeps the count negative, whatever is added or removed after {@link #close}. */
    private static final long CLOSED = Long.MIN_VALUE / 2;

    private final @Nullable SharedBudget host;
    private final AtomicLong used = new AtomicLong();

    /** A budget that counts bytes but has no limit, for a standalone node. */
    public Budget() {
        this(null);
    }

    Budget(@Nullable SharedBudget host) {
        this.host = host;
    }

    /** The bytes counted; 0 once this budget is closed. */
    public long used() {
        return Math.max(0, used.get());
    }

    /** Whether this many bytes may be added. The last addition may exceed the budget, so that a large one can pass. */
    public boolean allows(long moreBytes) {
        return host == null || used() + moreBytes < SHARE || used() < host.free();
    }

    /**
     * How many bytes may be added until this queue holds as much as the host has left; at least {@link #SHARE}, and
     * unlimited without a host.
     */
    public long room() {
        return host == null ? Long.MAX_VALUE : Math.max(SHARE, (host.free() - used()) / 2);
    }

    /** Counts bytes, whether they are allowed or not; a negative number gives them back. Returns the new count. */
    public long add(long bytes) {
        long after = used.addAndGet(bytes);
        charge(after - bytes, after);
        return Math.max(0, after);
    }

    /** Replaces the count. Calls must not overlap with other changes. */
    public void set(long bytes) {
        long before = used.get();
        if (before >= 0 && before != bytes) {
            add(bytes - before);
        }
    }

    private void charge(long before, long after) {
        if (host != null && charged(after) != charged(before)) {
            host.add(charged(after) - charged(before));
        }
    }

    private static long charged(long bytes) {
        return Math.max(0, bytes) & -SHARE;
    }

    /**
     * Makes this the budget of a cache: {@code shrinkTo} must shrink the cache to the number of bytes that it is given,
     * and may be called on any thread.
     */
    public void onShortage(LongConsumer shrinkTo) {
        if (host != null) {
            host.addCache(this, shrinkTo);
        }
    }

    /** Shrinks the largest caches of the host if they exceed its budget. The caller must not hold a cache's lock. */
    public void reclaim() {
        if (host != null) {
            host.reclaim();
        }
    }

    /** Gives all bytes back to the host, and counts no more. */
    public void close() {
        if (host != null) {
            host.removeCache(this);
            charge(used.getAndSet(CLOSED), 0);
        }
    }
}
