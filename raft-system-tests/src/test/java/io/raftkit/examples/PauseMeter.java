package io.raftkit.examples;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long this process was paused or got no processor time. Nodes in the process miss heartbeats meanwhile,
 * and may then rightly start an election.
 */
public final class PauseMeter implements AutoCloseable {
    private static final int TICK_MILLIS = 5;

    /** A shorter pause makes no follower miss its leader: the default election timeout is 1 s. */
    private static final Duration HARMLESS = Duration.ofMillis(300);

    private final Thread thread = new Thread(this::run, "pause meter");
    private volatile long longestNanos;
    private volatile long lastTick = System.nanoTime();
    private volatile boolean closed;

    private PauseMeter() {}

    public static PauseMeter start() {
        PauseMeter meter = new PauseMeter();
        meter.thread.setDaemon(true);
        meter.thread.start();
        return meter;
    }

    /** Whether a pause since the start may have caused an election, including one that is not yet recorded. */
    public boolean hasPaused() {
        long tick = lastTick; // first, because the thread records a pause before its next tick
        return Math.max(longestNanos, System.nanoTime() - tick) > HARMLESS.toNanos();
    }

    private void run() {
        while (!closed) {
            try {
                TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - lastTick);
            lastTick = now;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
