package io.raftkit.client.call;

import java.util.concurrent.TimeUnit;

/** Spaces the attempts after a failure by pauses that double from 2 s to 32 s. Times are in nanoseconds. */
final class Backoff {
    private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(2);
    private static final long LONGEST_PAUSE = TimeUnit.SECONDS.toNanos(32);

    private long pause = FIRST_PAUSE;
    private long lastAttempt;

    Backoff(long failedAt) {
        this.lastAttempt = failedAt;
    }

    /** Returns whether an attempt is due, and if so, begins the next pause. */
    boolean tryAttempt(long now) {
        if (now - lastAttempt < pause) {
            return false;
        }
        lastAttempt = now;
        pause = Math.min(2 * pause, LONGEST_PAUSE);
        return true;
    }
}
