package io.raftkit.runtime.limits;

import io.raftkit.spi.EventLoop;

/** Limits the bytes per second of several nodes together. Unused capacity is not saved up. Thread-safe. */
public final class SharedRate {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    private final EventLoop clock;
    private long freeAt;

    public SharedRate(long bytesPerSecond, EventLoop clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.freeAt = clock.nanoTime();
    }

    /**
     * Reserves time for {@code bytes} after all earlier reservations. Returns the nanoseconds until that time begins.
     */
    synchronized long reserve(long bytes) {
        long now = clock.nanoTime();
        long delay = Math.max(0, freeAt - now);
        freeAt = now + delay + (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        return delay;
    }
}
