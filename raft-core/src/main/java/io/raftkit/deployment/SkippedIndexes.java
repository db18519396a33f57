package io.raftkit.deployment;

import io.raftkit.model.LogId;
import java.util.UUID;

/**
 * The log indexes that a restored or recovered cluster skips, so that a stored index never names two different entries
 * (ADR 0072).
 *
 * <p>A gap is a multiple of 10<sup>9</sup> from 10<sup>12</sup> to below 10<sup>13</sup>. Its size varies, so that two
 * clusters that begin from the same data also differ in their indexes. After 900 gaps, an index is still exact as a
 * {@code double}, which metrics and JavaScript use.
 */
public final class SkippedIndexes {
    private static final long UNIT = 1_000_000_000L;
    private static final long MIN_UNITS = 1_000;
    private static final long SIZES = 9_000;

    private SkippedIndexes() {}

    /** The other end of the gap that follows {@code last}. Equal seeds give equal gaps. */
    public static LogId beyond(LogId last, UUID seed) {
        long units = MIN_UNITS + Math.floorMod(seed.getMostSignificantBits() ^ seed.getLeastSignificantBits(), SIZES);
        return new LogId(last.term(), Math.addExact(last.index(), units * UNIT));
    }

    /** A counter of entries that no gap changes. It wraps at 10<sup>9</sup>. */
    public static long counter(long index) {
        return index % UNIT;
    }

    /** The entries after {@code from} up to {@code to}, without gaps. Across a gap, it wraps like {@link #counter}. */
    public static long entries(long from, long to) {
        long difference = to - from;
        return difference < MIN_UNITS * UNIT ? difference : Math.max(1, counter(difference));
    }

    /**
     * The difference {@code to - from} without the gaps between an index of a cluster and one of its successor. Across
     * a gap, it is right only up to 500 million entries.
     */
    public static long distance(long from, long to) {
        long difference = to - from;
        return difference < MIN_UNITS * UNIT / 2 ? difference : counter(difference + UNIT / 2) - UNIT / 2;
    }
}
