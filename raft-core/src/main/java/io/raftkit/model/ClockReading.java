package io.raftkit.model;

import java.util.concurrent.TimeUnit;

/**
 * Both clocks of a server at one moment. The monotonic clock stands still while the machine is suspended or migrated,
 * and the wall clock may jump.
 *
 * @param nanos the monotonic clock, in nanoseconds
 * @param wallClockMillis the wall clock, in milliseconds since 1970; 0 if it is unknown
 */
public record ClockReading(long nanos, long wallClockMillis) {
    /** The result of {@link #nanosSince} if the elapsed time is unknown. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    /** Both readings of the wall clock are rounded down. */
    private static final long PRECISION = TimeUnit.MILLISECONDS.toNanos(1);

    /** Clocks that run at slightly different speeds may differ by the elapsed time divided by this number. */
    private static final int MAX_DIFFERENCE = 1_000;

    /**
     * The time since an {@code earlier} reading, in nanoseconds: the larger of the two clocks' differences. If the wall
     * clock was set back meanwhile, it is {@link #UNKNOWN}, because the machine may have been suspended as well.
     *
     * <p>The holder of a lease or session uses this; the grantor uses only the monotonic clock.
     */
    public long nanosSince(ClockReading earlier) {
        long monotonic = nanos - earlier.nanos;
        if (wallClockMillis == 0 || earlier.wallClockMillis == 0) {
            return monotonic;
        }
        long wallClock = TimeUnit.MILLISECONDS.toNanos(wallClockMillis - earlier.wallClockMillis);
        boolean isSetBack = wallClock + PRECISION < monotonic - monotonic / MAX_DIFFERENCE;
        return isSetBack ? UNKNOWN : Math.max(monotonic, wallClock > 0 ? wallClock + PRECISION : 0);
    }
}
