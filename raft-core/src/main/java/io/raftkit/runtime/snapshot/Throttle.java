package io.raftkit.runtime.snapshot;

import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import java.time.Duration;

/** Pauses a long task so that it keeps to a rate. In virtual time a task cannot pause, and the rate is not limited. */
final class Throttle {
    /** A pause is cut into parts, so that a node that stops waits for the task no longer than 50 ms. */
    private static final long MAX_PAUSE_NANOS = 50_000_000;

    /** The task may be this far ahead of its rate, which makes up for pauses that last longer than requested. */
    private static final long LEAD_NANOS = 5_000_000;

    private final RateLimiter limiter;
    private final EventLoops loops;
    private final EventLoop loop;
    private final Lifecycle lifecycle;

    Throttle(long bytesPerSecond, EventLoops loops, EventLoop loop, Lifecycle lifecycle) {
        this.limiter = new RateLimiter(bytesPerSecond);
        this.loops = loops;
        this.loop = loop;
        this.lifecycle = lifecycle;
    }

    /**
     * Waits until the bytes counted so far are within the rate, and then counts {@code bytes}.
     *
     * @throws io.raftkit.error.NodeStoppedException if the node stops
     */
    void acquire(long bytes) {
        pause(limiter.delay(loop.nanoTime()));
        limiter.add(bytes, loop.nanoTime());
    }

    /** Waits for about this many nanoseconds. Throws like {@link #acquire}. */
    void pause(long nanos) {
        long delay = nanos - LEAD_NANOS;
        long end = loop.nanoTime() + delay;
        while (delay > 0 && lifecycle.isRunning() && loops.pause(Duration.ofNanos(Math.min(delay, MAX_PAUSE_NANOS)))) {
            delay = end - loop.nanoTime();
        }
        if (!lifecycle.isRunning()) {
            throw lifecycle.stopped();
        }
    }
}
