package io.raftkit.runtime.snapshot;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Finds the index after which the applied log is at most {@code limit} bytes long, so that compaction can keep those
 * entries for followers that lag a little. Accurate to 1/64 of the limit. Used on the apply loop.
 */
final class TrailingLog {
    private static final int MARKS = 64;

    /** The minimum number of entries for a representative average size. */
    private static final int ENTRIES_FOR_AVERAGE = 10_000;

    /** The total of bytes applied up to {@code index}. */
    private record Mark(long index, long bytes) {}

    private long limit;
    private final Deque<Mark> marks = new ArrayDeque<>();
    private long bytes;
    private long firstIndex;
    private long lastIndex;

    TrailingLog(long limit) {
        this.limit = limit;
    }

    /** Changes the limit. If it grows, the log has to grow first until more is kept. */
    void limitTo(long bytes) {
        limit = bytes;
    }

    /** Counts {@code moreBytes} of entries, the last of which is {@code index}. */
    void applied(long index, long moreBytes) {
        bytes += moreBytes;
        lastIndex = index;
        if (marks.isEmpty() || bytes - marks.getLast().bytes() >= limit / MARKS) {
            marks.add(new Mark(index, bytes));
        }
        while (!marks.isEmpty() && bytes - marks.getFirst().bytes() > limit) {
            marks.remove();
        }
    }

    /** The entries after this index are within the limit; 0 if all are. */
    long beginsAfter() {
        if (bytes <= limit) {
            return Math.max(0, firstIndex - uncountedEntries());
        }
        return marks.isEmpty() ? lastIndex : marks.getFirst().index();
    }

    /**
     * How many of the entries before the counted ones are within the limit, if all have the same average size. With too
     * few for an average, all are.
     */
    private long uncountedEntries() {
        long counted = lastIndex - firstIndex;
        return counted < ENTRIES_FOR_AVERAGE ? firstIndex : (long) ((double) (limit - bytes) / bytes * counted);
    }

    /** Starts again in a log that has entries up to {@code index}, whose sizes are not known. */
    void continueAfter(long index) {
        clear();
        firstIndex = index;
        lastIndex = index;
    }

    /** Starts again with an empty log. */
    void clear() {
        marks.clear();
        bytes = 0;
    }
}
