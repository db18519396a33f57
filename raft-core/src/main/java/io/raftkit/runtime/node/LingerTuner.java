package io.raftkit.runtime.node;

/**
 * Finds out by trial whether a longer {@link Linger} lets the node answer more requests.
 *
 * <p>It does if clients wait for their answers and processor time is short. It only adds latency if requests arrive
 * independently, and it lets one slow client set the pace for all. A node cannot see which is the case. So it switches
 * between the long and the short linger for one period, and compares the rate with that of the period before. Each
 * result that agrees with the earlier ones doubles the time until the next trial. Not thread-safe.
 */
final class LingerTuner {
    private static final long PERIOD_NANOS = 100_000_000;

    /** The longer {@link Linger} delay must raise the throughput by this factor, which noise rarely does. */
    private static final double MIN_GAIN = 1.1;

    /** Bounds the time between trials to 16 periods while the longer {@link Linger} delay is in use. */
    private static final int MAX_SCORE = 4;

    /**
     * While the longer {@link Linger} delay does not help, it is tried in one period of 129, too rarely to affect the
     * p99 latency.
     */
    private static final int MIN_SCORE = -7;

    /** Positive if the longer {@link Linger} delay has performed better in recent trials. */
    private int score;

    /** The periods until the other delay is tried; 0 during that trial. */
    private int periodsUntilTrial = 1;

    private long periodBegan;
    private long answers;
    private double earlierRate;

    /** Counts answers, and returns whether to stretch the wait for the next requests of their clients. */
    boolean stretchesAfter(int answered, long now) {
        if (answers > 0 && now - periodBegan >= PERIOD_NANOS) {
            endPeriod((double) answers / (now - periodBegan));
            answers = 0;
        }
        if (answers == 0) {
            periodBegan = now;
        }
        answers += answered;
        return isStretching();
    }

    private boolean isStretching() {
        return periodsUntilTrial > 0 ? score > 0 : score <= 0;
    }

    private void endPeriod(double rate) {
        if (periodsUntilTrial > 0) {
            periodsUntilTrial--;
            earlierRate = rate;
            return;
        }
        double gain = isStretching() ? rate / earlierRate : earlierRate / rate;
        // A contrary result first halves the score, so that two or three of them change the choice.
        score = gain >= MIN_GAIN
                ? Math.min(MAX_SCORE, Math.max(score, score / 2) + 1)
                : Math.max(MIN_SCORE, Math.min(score, score / 2) - 1);
        periodsUntilTrial = 1 << Math.abs(score);
    }
}
