package io.raftkit.store;

import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The entries that are not durable yet, on top of those in the {@link BlockingLog}: together they are the log that
 * readers see.
 *
 * <pre>
 *   durable     1 2 3 4 5 6 7 8
 *                       ^ cut = 5      a queued write truncates after 5
 *   queued                6' 7'        and appends two entries
 *   read        1 2 3 4 5 6' 7'
 * </pre>
 *
 * <p>Thread-safe. Its monitor guards all fields and is never held during I/O.
 */
final class LogOverlay {
    /** Small, because a host has an overlay for each of thousands of groups. */
    private static final int INITIAL_CAPACITY = 4;

    /** {@link #trim} shrinks arrays that have grown beyond this size, because a host has thousands of overlays. */
    private static final int MAX_KEPT_CAPACITY = 256;

    /** Consecutive entries from {@code cut + 1} on. */
    private final ArrayList<LogEntry> entries = new ArrayList<>(INITIAL_CAPACITY);

    /** For each element of {@link #entries}, the sequence number of the write that appended it; never decreases. */
    private long[] writes = new long[INITIAL_CAPACITY];

    /** Readers see the entries of the {@link BlockingLog} up to this index only. */
    private long cut;

    /** Compacted up to here: truncations must not go below this index. */
    private long base;

    /**
     * Sequence number of the last reset while it is not durable, else 0. While set, readers see nothing of the old log.
     */
    private long pendingReset;

    /** Counts truncations and resets. A concurrent read is valid only if this count did not change meanwhile. */
    private long replacements;

    /** Starts with the log that was recovered. */
    synchronized void recovered(RecoveredLog log) {
        base = log.base().index();
        cut = log.lastIndex();
    }

    /**
     * Adds a write.
     *
     * @param number the sequence number of the write; resets are numbered too
     * @return whether it removes entries
     * @throws IllegalArgumentException if it does not fit the log; nothing is changed then
     */
    synchronized boolean write(long number, LogWrite write) {
        long last = lastIndex();
        long end = Math.min(last, write.truncateAfter());
        if (end < base) {
            throw new IllegalArgumentException(
                    "cannot truncate after " + write.truncateAfter() + ": the log begins after " + base);
        }
        long index = end;
        for (LogEntry entry : write.entries()) {
            if (entry.index() != ++index) {
                throw new IllegalArgumentException(
                        entry + " cannot be appended: the next index of the log is " + index);
            }
        }
        if (end < last) {
            cut = Math.min(cut, end);
            keep((int) (end - cut));
            replacements++;
        }
        for (LogEntry entry : write.entries()) {
            add(entry, number);
        }
        return end < last;
    }

    private void add(LogEntry entry, long write) {
        int size = entries.size();
        if (size == writes.length) {
            writes = Arrays.copyOf(writes, size + (size >> 1));
        }
        writes[size] = write;
        entries.add(entry);
    }

    /** Removes all but the first {@code count} entries. */
    private void keep(int count) {
        if (count == 0) {
            entries.clear();
        } else {
            entries.subList(count, entries.size()).clear();
        }
    }

    synchronized boolean isResetPending() {
        return pendingReset != 0;
    }

    synchronized long lastIndex() {
        return cut + entries.size();
    }

    /**
     * Hides all entries and restarts the log after {@code lastIncluded}; {@code number} is the reset's sequence number.
     */
    synchronized void reset(long number, LogId lastIncluded) {
        entries.clear();
        base = lastIncluded.index();
        cut = lastIncluded.index();
        pendingReset = number;
        replacements++;
    }

    /**
     * From now on, refuses truncations that would remove {@code upTo} or an earlier entry.
     *
     * @return whether there are entries to compact
     * @throws IllegalArgumentException if the log ends before {@code upTo}
     */
    synchronized boolean compact(LogId upTo) {
        if (upTo.index() > lastIndex()) {
            throw new IllegalArgumentException(
                    "the log ends at " + lastIndex() + " and cannot be compacted up to " + upTo);
        }
        boolean isMore = upTo.index() > base;
        base = Math.max(base, upTo.index());
        return isMore;
    }

    /**
     * Whether the {@link BlockingLog} has the entry at {@code index} once it has received the writes with sequence
     * numbers up to {@code number}.
     */
    synchronized boolean isInLog(long index, long number) {
        return pendingReset <= number && (index <= cut || writes[(int) (index - cut - 1)] <= number);
    }

    /** Drops the entries of the writes up to {@code number}, which are durable: readers find them in the log. */
    synchronized void durable(long number) {
        int size = entries.size();
        int count = 0;
        while (count < size && writes[count] <= number) {
            count++;
        }
        if (count == size) {
            entries.clear();
        } else {
            entries.subList(0, count).clear();
            System.arraycopy(writes, count, writes, 0, size - count);
        }
        cut += count;
        if (pendingReset <= number) {
            pendingReset = 0;
        }
    }

    /** Frees the memory that a burst of writes has needed, if all entries are durable. */
    synchronized void trim() {
        if (entries.isEmpty() && writes.length > MAX_KEPT_CAPACITY) {
            entries.trimToSize();
            writes = new long[MAX_KEPT_CAPACITY];
        }
    }

    /**
     * Reads the entries in {@code (after, upTo]}, see {@link LogStore#read}.
     *
     * <p>Other threads may change the log meanwhile, if it allows that. Then the result is the log as it was at one
     * moment during the call.
     */
    List<LogEntry> read(BlockingLog log, long after, long upTo, long maxBytes) throws IOException {
        while (true) {
            Plan plan = plan(after, upTo, maxBytes);
            List<LogEntry> found = plan.read(log);
            if (isValid(plan)) {
                return found;
            }
        }
    }

    /** How to read a range: entries up to {@code cut} from the log, then those in {@code rest}. */
    private record Plan(long after, long cut, long maxBytes, boolean isReset, List<LogEntry> rest, long replacements) {
        List<LogEntry> read(BlockingLog log) throws IOException {
            if (after >= cut) {
                return rest;
            }
            List<LogEntry> found = isReset ? List.of() : log.read(after, cut, maxBytes);
            if (rest.isEmpty() || found.isEmpty() || found.getLast().index() < cut) {
                return found;
            }
            List<LogEntry> all = new ArrayList<>(found);
            long bytes = LogEntry.sizeBytes(found);
            for (LogEntry entry : rest) {
                bytes += entry.sizeBytes();
                if (bytes > maxBytes) {
                    break;
                }
                all.add(entry);
            }
            return all;
        }
    }

    private synchronized Plan plan(long after, long upTo, long maxBytes) {
        long last = Math.min(upTo, lastIndex());
        List<LogEntry> rest = new ArrayList<>();
        long bytes = 0;
        for (long index = Math.max(after, cut) + 1; index <= last; index++) {
            LogEntry entry = entries.get((int) (index - cut - 1));
            bytes += entry.sizeBytes();
            if (bytes > maxBytes && !rest.isEmpty()) {
                break;
            }
            rest.add(entry);
        }
        return new Plan(after, Math.min(cut, upTo), maxBytes, pendingReset != 0, rest, replacements);
    }

    /** Whether no truncation or reset has happened since the plan was made. */
    private synchronized boolean isValid(Plan plan) {
        return plan.replacements() == replacements;
    }
}
