package io.raftkit.spi;

import java.util.function.LongSupplier;

/**
 * Lets an {@link EventLoop} without work yield a few times before it parks: the next task or message often arrives
 * sooner than a thread can be parked and woken. Not thread-safe.
 *
 * <p>The loop parks at once while spinning would do harm:
 *
 * <ul>
 *   <li>If other threads keep the processor busy, a yield costs a whole time slice, whereas a thread that is woken runs
 *       at once. The more often that happens, the longer the loop goes without spinning.
 *   <li>If work is rare, spinning only uses processor time.
 * </ul>
 */
public final class Spinner {
    /** This many yields take 10 to 20 us on an idle processor. */
    private static final int MAX_YIELDS = 20;

    /** A yield that takes longer than this has lost a time slice to another thread. */
    private static final long SLOW_YIELD_NANOS = 1_000_000;

    /** The bounds of the backoff, which is the number of waits that skip spinning after a slow yield. */
    private static final int MIN_BACKOFF = 64;

    private static final int MAX_BACKOFF = 8192;

    /** Each wait that spins reduces the backoff by {@code backoff / BACKOFF_DECAY}. */
    private static final int BACKOFF_DECAY = 64;

    /** The loop counts as idle if two waits for work begin more than this far apart. */
    private static final long IDLE_NANOS = 10_000_000;

    /** How many waits skip spinning after an idle period. Exceeds the number of waits that one heartbeat causes. */
    private static final int WAITS_AFTER_IDLE = 8;

    private final LongSupplier clock;
    private final Runnable yielding;
    private int yields;
    private long waitBegan;
    private int waitsWithoutSpinning;
    private int backoff = MIN_BACKOFF;

    /** A spinner for the thread that calls it. */
    public Spinner() {
        this(System::nanoTime, Thread::yield);
    }

    Spinner(LongSupplier clock, Runnable yielding) {
        this.clock = clock;
        this.yielding = yielding;
        this.waitBegan = clock.getAsLong();
    }

    /**
     * Call this when the loop has found no work.
     *
     * @return true after a yield, so that the loop should look for work again; false if it should park
     */
    public boolean spin() {
        long before = clock.getAsLong();
        if (yields == MAX_YIELDS || (yields == 0 && !beginWait(before))) {
            yields = 0;
            return false;
        }
        yields++;
        yielding.run();
        if (clock.getAsLong() - before > SLOW_YIELD_NANOS) {
            yields = MAX_YIELDS;
            waitsWithoutSpinning = backoff;
            backoff = Math.min(MAX_BACKOFF, 4 * backoff);
        }
        return true;
    }

    /** Call this when the loop has found work. */
    public void reset() {
        yields = 0;
    }

    /** Returns whether to spin in this wait. */
    private boolean beginWait(long now) {
        if (now - waitBegan > IDLE_NANOS) {
            waitsWithoutSpinning = Math.max(waitsWithoutSpinning, WAITS_AFTER_IDLE);
        }
        waitBegan = now;
        if (waitsWithoutSpinning > 0) {
            waitsWithoutSpinning--;
            return false;
        }
        backoff = Math.max(MIN_BACKOFF, backoff - backoff / BACKOFF_DECAY);
        return true;
    }
}
