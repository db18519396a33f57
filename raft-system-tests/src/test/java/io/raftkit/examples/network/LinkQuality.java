package io.raftkit.examples.network;

import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The quality of one direction between two nodes. A proxy forwards a TCP stream, so it cannot lose packets; it imitates
 * what TCP does when packets are lost. A lost segment delays all that follow until it is sent again, after a timeout
 * that doubles with each attempt; after {@value #MAX_ATTEMPTS} lost attempts the connection breaks.
 *
 * @param delay of each segment
 * @param lossPercent probability that an attempt to send a segment fails
 * @param isBlackHole whether all bytes are dropped while the connection stays open
 */
record LinkQuality(Duration delay, int lossPercent, boolean isBlackHole) {
    static final LinkQuality PERFECT = new LinkQuality(Duration.ZERO, 0, false);
    static final LinkQuality BLACK_HOLE = new LinkQuality(Duration.ZERO, 0, true);

    private static final long FIRST_TIMEOUT_MILLIS = 200;
    private static final int MAX_ATTEMPTS = 4;

    /** The delay of a segment that never arrives. */
    static final long NEVER = -1;

    static LinkQuality delay(Duration delay) {
        return new LinkQuality(delay, 0, false);
    }

    static LinkQuality loss(int percent) {
        return new LinkQuality(Duration.ZERO, percent, false);
    }

    /** Milliseconds until a segment that is sent now arrives, or {@link #NEVER} if the connection breaks. */
    long delayMillis(SplittableRandom random) {
        long millis = delay.toMillis();
        long timeout = FIRST_TIMEOUT_MILLIS;
        for (int attempt = 1; random.nextInt(100) < lossPercent; attempt++) {
            if (attempt == MAX_ATTEMPTS) {
                return NEVER;
            }
            millis += timeout;
            timeout *= 2;
        }
        return millis;
    }
}
