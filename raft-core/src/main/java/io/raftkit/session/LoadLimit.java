package io.raftkit.session;

import java.time.Duration;

/**
 * Limits the pending commands of a bulk load to as many as its session got answered in the last period of a second. So
 * the loads of all sessions together queue about a second of work ahead of other clients' reads and commands
 * (Little's law). While the cluster keeps up, the limit doubles with each round trip.
 *
 * <p>Not thread-safe: the lock of its {@link ClientSession} guards it.
 */
final class LoadLimit {
    private static final int MIN_COMMANDS = 64;

    /** Does not grow with {@code requestTimeout}, because other clients wait behind the load. */
    private static final Duration LONGEST_PERIOD = Duration.ofSeconds(1);

    private final long periodNanos;
    private long periodBegunAt;
    private int answers;
    private int answersBefore;

    LoadLimit(Duration requestTimeout, long now) {
        this.periodNanos = Math.min(LONGEST_PERIOD.toNanos(), SessionTime.LOAD_PERIOD.of(requestTimeout));
        this.periodBegunAt = now;
    }

    void answered(long now) {
        if (now - periodBegunAt >= periodNanos) {
            answersBefore = isOutdated(now) ? 0 : answers;
            answers = 0;
            periodBegunAt = now;
        }
        answers++;
    }

    /** How many commands may be pending. Only an answer raises the number. */
    int commands(long now) {
        return isOutdated(now) ? MIN_COMMANDS : Math.max(MIN_COMMANDS, Math.max(answers, answersBefore));
    }

    /** The rate before a pause says nothing about the next load, whose commands may be slower. */
    private boolean isOutdated(long now) {
        return now - periodBegunAt >= 2 * periodNanos;
    }
}
