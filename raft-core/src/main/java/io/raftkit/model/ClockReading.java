package io.raftkit.model;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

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

    /** The error of a difference between two wall-clock readings, each of which is rounded down to a millisecond. */
    private static final long PRECISION = TimeUnit.MILLISECONDS.toNanos(1);

    /** Clocks that run at slightly different speeds may differ by the elapsed time divided by this number. */
    private static final int MAX_DIFFERENCE = 1_000;

    private static final int MAX_ATTEMPTS = 3;

    /** A larger wall-clock jump counts as unknown elapsed time, because converting it to nanoseconds could overflow. */
    private static final long MAX_MOVE_MILLIS = TimeUnit.DAYS.toMillis(36_525);

    /**
     * Reads both clocks. If the thread was paused between the two, which looks like a jump of the wall clock, it reads
     * them again.
     */
    public static ClockReading read(LongSupplier nanos, LongSupplier wallClockMillis) {
        long before = nanos.getAsLong();
        for (int attempt = 1; ; attempt++) {
            long wallClock = wallClockMillis.getAsLong();
            long after = nanos.getAsLong();
            if (after - before <= PRECISION || attempt == MAX_ATTEMPTS) {
                return new ClockReading(after, wallClock);
            }
            before = after;
        }
    }

    /**
     * The time since an {@code earlier} reading, in nanoseconds: at least what either clock has measured. If the wall
     * clock has fallen behind, that difference is added, because the machine may have been suspended as well. So a jump
     * of the wall clock counts as time that has passed, in whichever direction it goes.
     *
     * <p>The holder of a lease or session uses this; the grantor uses only the monotonic clock.
     */
    public long nanosSince(ClockReading earlier) {
        long monotonic = nanos - earlier.nanos;
        if (wallClockMillis == 0 || earlier.wallClockMillis == 0) {
            return monotonic;
        }
        long movedMillis = wallClockMillis - earlier.wallClockMillis;
        if (Math.abs(movedMillis) > MAX_MOVE_MILLIS) {
            return UNKNOWN;
        }
        long wallClock = TimeUnit.MILLISECONDS.toNanos(movedMillis);
        long setBack = monotonic - monotonic / MAX_DIFFERENCE - (wallClock + PRECISION);
        return setBack > 0 ? monotonic + setBack : Math.max(monotonic, wallClock > 0 ? wallClock + PRECISION : 0);
    }
}
