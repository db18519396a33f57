package io.raftkit.session;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Detects that the oldest command of a session has been unanswered for so long that it may be lost. The timeout adapts:
 * it doubles each time it expires, and shrinks slowly while commands are answered. A slow cluster therefore rarely
 * triggers it.
 */
final class RetransmissionTimer {
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(200);
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(5);

    private final BiConsumer<Duration, Runnable> timer;
    private final LongSupplier oldest;
    private final Runnable onTimeout;

    // Guarded by this object.
    private Duration timeout = MIN_TIMEOUT;
    private boolean isRunning;
    private long seen;

    /**
     * Creates a timer that starts with the first command.
     *
     * @param timer runs a task after a delay
     * @param oldest returns the number of the oldest command without an answer; 0 if there is none
     * @param onTimeout is called when that command may be lost
     */
    RetransmissionTimer(BiConsumer<Duration, Runnable> timer, LongSupplier oldest, Runnable onTimeout) {
        this.timer = timer;
        this.oldest = oldest;
        this.onTimeout = onTimeout;
    }

    /** Starts the timer for a new command, unless it is running. */
    synchronized void begin() {
        if (!isRunning) {
            isRunning = true;
            seen = 0;
            timer.accept(timeout, this::check);
        }
    }

    private void check() {
        if (isLate()) {
            onTimeout.run();
        }
    }

    private synchronized boolean isLate() {
        long present = oldest.getAsLong();
        boolean isLate = present != 0 && present == seen;
        Duration next = isLate ? timeout.multipliedBy(2) : timeout.minus(timeout.dividedBy(8));
        timeout = next.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : next.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : next;
        seen = present;
        isRunning = present != 0;
        if (isRunning) {
            timer.accept(timeout, this::check);
        }
        return isLate;
    }
}
