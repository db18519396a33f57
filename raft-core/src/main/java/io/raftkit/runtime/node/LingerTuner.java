package io.raftkit.runtime.node;

/**
 * Finds out by trial whether a longer {@link Linger} lets the node answer more requests.
 *
 * <p>It does if clients wait for their answers and processor time is short. It only adds latency if requests arrive
 * independently, and it lets one slow client set the pace for all. A node cannot see which is the case. So it switches
 * between the long and the short linger for one period, and compares the rate with that of the period before.
 *
 * <p>With clients that wait, one trial scatters by 15 %, nearly as much as the gain. So the results add up to a score,
 * each by its size. The clearer the score, the longer the time until the next trial. Not thread-safe.
 */
final class LingerTuner {
    private static final long PERIOD_NANOS = 100_000_000;

    /** The gain that scores 0. Each such factor above or below it is one point, so a trial without a gain scores -1. */
    private static final double MIN_GAIN = 1.05;

    /** Limits the effect of a trial that a pause of the process has spoiled. */
    private static final int MAX_POINTS = 4;

    private static final int MAX_SCORE = 7;

    /** While the longer {@link Linger} delay is in use, a slow client that arrives must be noticed soon. */
    private static final int MAX_STRETCHED_PERIODS = 16;

    /**
     * While the longer {@link Linger} delay does not help, it is tried in one period of 129, too rarely to affect the
     * p99 latency.
     */
    private static final int MIN_SCORE = -7;

    /** Positive if the longer {@link Linger} delay has performed better in recent trials. */
    private double score;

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
        double points = StrictMath.log(gain) / StrictMath.log(MIN_GAIN) - 1;
        score += Math.max(-MAX_POINTS, Math.min(MAX_POINTS, points));
        score = Math.max(MIN_SCORE, Math.min(MAX_SCORE, score));
        int periods = 1 << (int) Math.ceil(Math.abs(score));
        periodsUntilTrial = score > 0 ? Math.min(MAX_STRETCHED_PERIODS, periods) : periods;
    }
}
