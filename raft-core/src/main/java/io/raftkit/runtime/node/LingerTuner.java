package io.raftkit.runtime.node;

/**
 * Finds out by trial whether a longer {@link Linger} lets the node answer more requests.
 *
 * <p>It does if clients wait for their answers and processor time is short. It only adds latency if requests arrive
 * independently, and it lets one slow client set the pace for all. A node cannot see which is the case. So it tries the
 * other way for one period, and compares the rate with that of the period before. Each result that agrees with the
 * earlier ones doubles the time until the next trial. Not thread-safe.
 */
final class LingerTuner {
    private static final long PERIOD_NANOS = 100_000_000;

    /** Stretching must raise the rate by this factor, which is rarely chance. */
    private static final double MIN_GAIN = 1.1;

    /** Stretching that has begun to do harm is noticed after 16 periods. */
    private static final int MAX_SCORE = 4;

    /** Useless stretching takes one period in 129, which keeps it out of the 99th percentile. */
    private static final int MIN_SCORE = -7;

    /** Positive if stretching has been better. */
    private int score;

    /** 0 during a trial. */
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
