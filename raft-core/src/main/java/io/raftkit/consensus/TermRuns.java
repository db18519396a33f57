package io.raftkit.consensus;

import io.raftkit.model.LogId;
import java.util.ArrayList;
import java.util.List;

/**
 * The terms of all entries in the log. Terms never decrease along the log, so the index where each term begins is
 * sufficient.
 *
 * <p>The log begins after {@link #base}, the last entry that was compacted; {@code base.index <= lastIndex}.
 */
final class TermRuns {
    /** The first entry of each term after the base's, in order. */
    private final List<LogId> starts;

    private LogId base;
    private long lastIndex;

    TermRuns(LogId base, List<LogId> starts, long lastIndex) {
        this.base = base;
        this.starts = new ArrayList<>(starts);
        this.lastIndex = lastIndex;
    }

    LogId base() {
        return base;
    }

    long lastIndex() {
        return lastIndex;
    }

    LogId last() {
        return at(lastIndex);
    }

    LogId at(long index) {
        return new LogId(termAt(index), index);
    }

    /** The term of the entry at {@code index}, which must be between the base and the last entry. */
    long termAt(long index) {
        if (index < base.index() || index > lastIndex) {
            throw new IllegalArgumentException(
                    "index " + index + " is not in the log, which goes from " + base + " to " + lastIndex);
        }
        int run = runOf(index);
        return run < 0 ? base.term() : starts.get(run).term();
    }

    /** Whether the entry is in the log, or is its base. */
    boolean contains(LogId id) {
        return id.index() >= base.index() && id.index() <= lastIndex && termAt(id.index()) == id.term();
    }

    void append(LogId id) {
        long lastTerm = termAt(lastIndex);
        if (id.index() != lastIndex + 1 || id.term() < lastTerm) {
            throw new IllegalStateException("entry " + id + " cannot follow " + last());
        }
        if (id.term() > lastTerm) {
            starts.add(id);
        }
        lastIndex = id.index();
    }

    void truncateAfter(long index) {
        if (index < base.index()) {
            throw new IllegalStateException("cannot truncate after " + index + ", before the log's base " + base);
        }
        starts.removeIf(start -> start.index() > index);
        lastIndex = Math.min(lastIndex, index);
    }

    /** Removes the entries up to {@code index}, which becomes the base. */
    void compact(long index) {
        LogId newBase = at(index);
        starts.removeIf(start -> start.index() <= index);
        base = newBase;
    }

    /** Removes all entries: a snapshot that ends at {@code id} replaces them. */
    void reset(LogId id) {
        starts.clear();
        base = id;
        lastIndex = id.index();
    }

    /**
     * The last index, at or before {@code id.index()}, where this log could equal another one whose terms up to there
     * are at most {@code id.term()}. Returns {@code id.index()} if it is before the base, where nothing is known.
     *
     * <p>Skips a whole term of conflicting entries at a time (§5.3, end). Example: with terms {@code 1 1 1 4 4 5 5}
     * here and {@code id = 6@3}, the entries of terms 5 and 4 cannot match, and the result is 3.
     */
    long lastPossibleMatch(LogId id) {
        long index = Math.min(id.index(), lastIndex);
        while (index >= base.index() && termAt(index) > id.term()) {
            int run = runOf(index);
            index = (run < 0 ? base : starts.get(run)).index() - 1;
        }
        return index;
    }

    /** The position in {@link #starts} of the term of entry {@code index}; -1 if that is the term of {@link #base}. */
    private int runOf(long index) {
        int low = 0;
        int high = starts.size();
        if (high > 0 && starts.get(high - 1).index() <= index) {
            return high - 1;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (starts.get(middle).index() <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }
}
