package io.raftkit.runtime.node;

import io.raftkit.model.LogEntry;
import io.raftkit.runtime.limits.Budget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The most recent entries, on the heap and limited in bytes, for replication and applying. The raft loop writes; any
 * thread reads.
 *
 * <p>Entries that are no longer needed are dropped at once: the garbage collector copies those that are still
 * referenced, while entries that die young cost it nothing.
 */
final class LogTail {
    private static final int INITIAL_CAPACITY = 16;

    /** The maximum initial capacity of the list that {@link #read} returns. */
    private static final int MAX_INITIAL_RESULT = 4096;

    private final long maxBytes;
    private final Budget budget;
    private @Nullable LogEntry[] ring = new LogEntry[INITIAL_CAPACITY];
    private long firstIndex;
    private int count;
    private long bytes;

    LogTail(long maxBytes, Budget budget) {
        this.maxBytes = maxBytes;
        this.budget = budget;
    }

    /** Adds entries. If they do not follow the last one, all entries held so far are dropped. */
    synchronized void append(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (count > 0 && entry.index() != firstIndex + count) {
                clear();
            }
            if (count == 0) {
                firstIndex = entry.index();
            }
            if (count == ring.length) {
                grow(entries.size());
            }
            ring[slot(entry.index())] = entry;
            count++;
            bytes += HeapBytes.of(entry);
        }
        budget.set(bytes);
        while (count > 0 && (bytes > maxBytes || !budget.allows(0))) {
            remove(firstIndex);
            firstIndex++;
            budget.set(bytes);
        }
    }

    synchronized void truncateAfter(long index) {
        while (count > 0 && firstIndex + count - 1 > index) {
            remove(firstIndex + count - 1);
        }
        budget.set(bytes);
    }

    synchronized void dropUpTo(long index) {
        while (count > 0 && firstIndex <= index) {
            remove(firstIndex);
            firstIndex++;
        }
        budget.set(bytes);
        if (count == 0 && ring.length > INITIAL_CAPACITY) {
            ring = new LogEntry[INITIAL_CAPACITY]; // a host has thousands of tails, most of them empty
        }
    }

    synchronized void clear() {
        ring = new LogEntry[INITIAL_CAPACITY];
        count = 0;
        bytes = 0;
        budget.set(0);
    }

    /**
     * Entries in {@code (after, upTo]}, up to {@code limit} bytes but at least one; empty if the first of them is not
     * here.
     */
    synchronized Optional<List<LogEntry>> read(long after, long upTo, long limit) {
        long last = Math.min(upTo, firstIndex + count - 1);
        if (count == 0 || after + 1 < firstIndex || after + 1 > last) {
            return Optional.empty();
        }
        List<LogEntry> entries = new ArrayList<>((int) Math.min(last - after, MAX_INITIAL_RESULT));
        long size = 0;
        for (long index = after + 1; index <= last; index++) {
            LogEntry entry = ring[slot(index)];
            if (entry == null) {
                throw new IllegalStateException("internal error: entry " + index
                        + " is missing from the cache of recent entries, which begins at " + firstIndex);
            }
            size += entry.sizeBytes();
            if (size > limit && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return Optional.of(entries);
    }

    private void remove(long index) {
        int slot = slot(index);
        LogEntry entry = ring[slot];
        if (entry != null) {
            bytes -= HeapBytes.of(entry);
        }
        ring[slot] = null;
        count--;
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }

    /** Doubles the ring, or more, so that it grows once for a batch of this size. */
    private void grow(int batch) {
        @Nullable LogEntry[] old = ring;
        ring = new LogEntry[2 * Math.max(old.length, Integer.highestOneBit(batch))];
        for (long index = firstIndex; index < firstIndex + count; index++) {
            ring[slot(index)] = old[(int) (index & (old.length - 1))];
        }
    }
}
