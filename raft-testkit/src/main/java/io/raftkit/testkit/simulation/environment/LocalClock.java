package io.raftkit.testkit.simulation.environment;

import java.util.function.LongSupplier;

/**
 * The clocks of a node, which both run too fast or too slow. The monotonic clock starts at an arbitrary value, and
 * stands still while the machine is suspended; the wall clock is wrong and may jump.
 *
 * @param time the true time
 * @param startedAt true time at which the monotonic clock showed {@code base}
 * @param base first value of the monotonic clock in nanoseconds; may be negative, like that of {@link System#nanoTime}
 * @param rate nanoseconds that the clocks count per true nanosecond
 * @param suspendedNanos true time since {@code startedAt} during which the machine was suspended
 * @param skewMillis current error of the wall clock
 */
public record LocalClock(
        VirtualTime time,
        long startedAt,
        long base,
        double rate,
        LongSupplier suspendedNanos,
        LongSupplier skewMillis) {
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The monotonic clock in nanoseconds. */
    long nanoTime() {
        return base + (long) ((time.now() - startedAt - suspendedNanos.getAsLong()) * rate);
    }

    /** The wall clock in milliseconds since 1970. */
    public long currentTimeMillis() {
        long shown = startedAt + (long) ((time.now() - startedAt) * rate);
        return EPOCH_MILLIS + skewMillis.getAsLong() + shown / NANOS_PER_MILLI;
    }

    /** True nanoseconds until the monotonic clock has advanced by {@code localNanos}, rounded up. */
    long trueDelay(long localNanos) {
        return localNanos <= 0 ? 0 : (long) Math.min(localNanos / rate, Long.MAX_VALUE / 4.0) + 1;
    }
}
