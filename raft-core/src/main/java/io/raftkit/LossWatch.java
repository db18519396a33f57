package io.raftkit;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Detects that the oldest command of a session has been unanswered for so long that it may be lost. The timeout adapts:
 * it doubles each time it expires, and shrinks slowly while commands are answered. A slow cluster therefore rarely
 * triggers it.
 */
final class LossWatch {
    private static final Duration SHORTEST = Duration.ofMillis(200);
    private static final Duration LONGEST = Duration.ofSeconds(5);

    private final BiConsumer<Duration, Runnable> timer;
    private final LongSupplier oldest;
    private final Runnable suspicion;

    // Guarded by this object.
    private Duration patience = SHORTEST;
    private boolean isRunning;
    private long seen;

    /**
     * Creates a timer that starts with the first command.
     *
     * @param timer runs a task after a delay
     * @param oldest returns the number of the oldest command without an answer; 0 if there is none
     * @param suspicion is called when that command may be lost
     */
    LossWatch(BiConsumer<Duration, Runnable> timer, LongSupplier oldest, Runnable suspicion) {
        this.timer = timer;
        this.oldest = oldest;
        this.suspicion = suspicion;
    }

    /** Starts the timer for a new command, unless it is running. */
    synchronized void begin() {
        if (!isRunning) {
            isRunning = true;
            seen = 0;
            timer.accept(patience, this::look);
        }
    }

    private void look() {
        if (isLate()) {
            suspicion.run();
        }
    }

    private synchronized boolean isLate() {
        long present = oldest.getAsLong();
        boolean isLate = present != 0 && present == seen;
        Duration next = isLate ? patience.multipliedBy(2) : patience.minus(patience.dividedBy(8));
        patience = next.compareTo(LONGEST) > 0 ? LONGEST : next.compareTo(SHORTEST) < 0 ? SHORTEST : next;
        seen = present;
        isRunning = present != 0;
        if (isRunning) {
            timer.accept(patience, this::look);
        }
        return isLate;
    }
}
