package io.raftkit.consensus;

import io.raftkit.model.ClockReading;

/**
 * The timestamps that a leader assigns to commands: its wall clock, with jumps smoothed out. Two limits advance with
 * the monotonic clock:
 *
 * <pre>
 *   ceiling   the highest allowed timestamp: advances at normal speed, or up to twice as fast to reach the wall clock
 *   floor     the lowest allowed timestamp: advances from the latest timestamp in the log at 90% of normal speed
 * </pre>
 *
 * <p>So a wall clock that is ahead for a minute moves the time of commands by no more than a minute, and that time
 * keeps advancing after the clock is corrected. The first reading after a server starts is used unchanged, because a
 * wrong clock cannot be distinguished from a long outage.
 */
final class CommandClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** In nanoseconds since 1970, like {@code ceiling} and {@code floor}. 0 until the wall clock is read. */
    private long wallClock;

    private long ceiling;
    private long floor;

    /** The monotonic clock at the last reading. */
    private long readAt;

    /** Added to each reading of the wall clock; 0 except in tests. */
    private long skipped;

    void read(ClockReading now) {
        long passed = now.nanos() - readAt;
        readAt = now.nanos();
        if (now.wallClockMillis() == 0) {
            return;
        }
        boolean isFirst = wallClock == 0;
        wallClock = now.wallClockMillis() * NANOS_PER_MILLI + skipped;
        if (isFirst) {
            ceiling = Math.max(ceiling, wallClock);
        } else {
            floor += passed - passed / 10;
            ceiling += Math.max(passed, Math.min(2 * passed, wallClock - ceiling));
        }
    }

    /** Moves the clock {@code millis} ahead of the wall clock, from the next reading on. For tests. */
    void skipTo(long millis) {
        ceiling += millis * NANOS_PER_MILLI - skipped;
        skipped = millis * NANOS_PER_MILLI;
    }

    /** Raises floor and ceiling to at least {@code millis}, the timestamp of an entry in the log. */
    void logged(long millis) {
        long nanos = millis * NANOS_PER_MILLI;
        floor = Math.max(floor, nanos);
        ceiling = Math.max(ceiling, nanos);
    }

    /** What {@link #millis} would return after this reading. Changes nothing. */
    long millisAt(ClockReading now) {
        CommandClock later = new CommandClock();
        later.wallClock = wallClock;
        later.ceiling = ceiling;
        later.floor = floor;
        later.skipped = skipped;
        later.readAt = Math.min(readAt, now.nanos());
        later.read(now);
        return later.millis();
    }

    /** The timestamp of a command that is appended now, in milliseconds since 1970. */
    long millis() {
        return Math.max(floor, Math.min(wallClock, ceiling)) / NANOS_PER_MILLI;
    }
}
