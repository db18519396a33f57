package io.raftkit.examples;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long this process was paused or got no processor time. Nodes in the process miss heartbeats meanwhile,
 * and may then rightly start an election.
 */
final class PauseMeter implements AutoCloseable {
    private static final int TICK_MILLIS = 5;

    private final Thread thread = new Thread(this::run, "pause meter");
    private volatile long longestNanos;
    private volatile long lastTick = System.nanoTime();
    private volatile boolean closed;

    private PauseMeter() {}

    static PauseMeter start() {
        PauseMeter meter = new PauseMeter();
        meter.thread.setDaemon(true);
        meter.thread.start();
        return meter;
    }

    /** The longest pause since the start, including one that the meter's thread has not noticed yet. */
    Duration longest() {
        long tick = lastTick; // first, because the thread records a pause before its next tick
        return Duration.ofNanos(Math.max(longestNanos, System.nanoTime() - tick));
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
