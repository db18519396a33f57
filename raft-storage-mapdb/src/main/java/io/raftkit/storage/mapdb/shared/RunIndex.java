package io.raftkit.storage.mapdb.shared;

import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.storage.mapdb.format.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a replica's entries are stored: {@link Run}s by ascending index, in 24 bytes each. There are gaps only while
 * recovery has not yet read all relocated entries. Keeps the live bytes of the segments up to date. Not thread-safe.
 */
final class RunIndex {
    private static final int FIELDS = 3;
    private static final long[] NONE = {};

    // Each run is three longs: first index; segment and offset; and length, other bytes, landmark flag and count.
    private static final int OFFSET_BITS = 31;
    private static final int COUNT_MASK = 0xff;
    private static final int LANDMARK = 1 << 8;
    private static final int OTHER_BYTES_SHIFT = 9;

    private final SharedSegments segments;
    private long[] runs = NONE;
    private int size;
    private long bytes;

    /** Whether the last {@link Run} ends with the last record that was written for the replica, so that it can grow. */
    private boolean isOpen;

    RunIndex(SharedSegments segments) {
        this.segments = segments;
    }

    /** Consecutive entries. */
    record Span(long first, long last) {}

    /** The number of {@link Run}s. */
    int size() {
        return size;
    }

    /** Size of all entries. */
    long bytes() {
        return bytes;
    }

    Run get(int position) {
        int at = position * FIELDS;
        int length = (int) (runs[at + 2] >>> Integer.SIZE);
        int rest = (int) runs[at + 2];
        return new Run(
                runs[at],
                rest & COUNT_MASK,
                runs[at + 1] >>> OFFSET_BITS,
                (int) runs[at + 1] & Integer.MAX_VALUE,
                length,
                length - (rest >>> OTHER_BYTES_SHIFT),
                (rest & LANDMARK) != 0);
    }

    private void set(int position, Run run) {
        int at = position * FIELDS;
        int rest = run.count() | (run.isLandmark() ? LANDMARK : 0);
        runs[at] = run.first();
        runs[at + 1] = (run.segment() << OFFSET_BITS) | run.offset();
        runs[at + 2] = ((long) run.length() << Integer.SIZE)
                | ((long) (run.length() - run.recordBytes()) << OTHER_BYTES_SHIFT)
                | rest;
    }

    /** Position of the first {@link Run} that ends at or after {@code index}; {@link #size} if there is none. */
    int find(long index) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (last(middle) >= index) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private long last(int position) {
        return runs[position * FIELDS] + (runs[position * FIELDS + 2] & COUNT_MASK) - 1;
    }

    /**
     * Removes the entries after the change's {@link Batch#after}, or all entries on a reset. Then adds the change's
     * entries, which are stored at {@code offset} in {@code segment}.
     */
    void write(Batch change, long segment, int offset) {
        long kept = change.reset() ? -1 : change.after().index();
        if (size > 0 && last(size - 1) > kept) {
            replace(kept + 1, Long.MAX_VALUE, List.of());
            isOpen = false;
        }
        if (change.entries().isEmpty()) {
            return;
        }
        boolean grows = isOpen && size > 0 && last(size - 1) == kept;
        Run open = grows && get(size - 1).segment() == segment ? get(size - 1) : null;
        if (open != null) {
            count(open, -1);
            size--;
        }
        for (Run run : runs(open, change, segment, offset)) {
            reserve(size + 1);
            set(size++, run);
            count(run, 1);
        }
        isOpen = true;
    }

    /** Notes that the entries of {@code copy} are now at {@code offset}. */
    void move(Batch copy, long segment, int offset) {
        replace(copy.after().index() + 1, copy.last().index(), runs(null, copy, segment, offset));
        isOpen = false;
    }

    /** Removes the entries up to {@code index}. */
    void dropUpTo(long index) {
        if (size > 0 && runs[0] <= index) {
            replace(0, index, List.of());
        }
    }

    /** Divides the entries into {@link Run}s. The first one continues {@code open}, if there is one and it has room. */
    private static List<Run> runs(@Nullable Run open, Batch change, long segment, int offset) {
        List<Run> found = new ArrayList<>(2);
        List<LogEntry> entries = change.entries();
        Run run = open;
        long term = change.after().term();
        int at = offset;
        int next = 0;
        while (next < entries.size()) {
            LogEntry first = entries.get(next);
            boolean isLandmark = isLandmark(first, term);
            if (run == null || isLandmark || at + first.sizeBytes() - run.offset() > Run.MAX_BYTES) {
                if (run != null) {
                    found.add(run);
                }
                run = new Run(first.index(), 0, segment, at, 0, 0, isLandmark);
            }
            term = first.term();
            int from = at;
            int count = run.count();
            do {
                at += entries.get(next++).sizeBytes();
                count++;
            } while (next < entries.size()
                    && !isLandmark(entries.get(next), term)
                    && at + entries.get(next).sizeBytes() - run.offset() <= Run.MAX_BYTES);
            int recordBytes = run.recordBytes() + at - from;
            run = new Run(run.first(), count, segment, run.offset(), at - run.offset(), recordBytes, run.isLandmark());
        }
        if (run != null) {
            found.add(run);
        }
        return found;
    }

    private static boolean isLandmark(LogEntry entry, long termBefore) {
        return entry.term() != termBefore || entry.type() == EntryType.CONFIGURATION;
    }

    /** Removes any entries with indexes from {@code from} to {@code to}, and inserts {@code others} in their place. */
    private void replace(long from, long to, List<Run> others) {
        int begin = find(from);
        int end = begin;
        while (end < size && runs[end * FIELDS] <= to) {
            count(get(end++), -1);
        }
        List<Run> added = new ArrayList<>(others);
        if (begin < end && get(begin).first() < from) {
            added.add(0, get(begin).part(get(begin).first(), from - 1));
        }
        if (begin < end && last(end - 1) > to) {
            added.add(get(end - 1).part(to + 1, last(end - 1)));
        }
        int newSize = size - (end - begin) + added.size();
        reserve(newSize);
        System.arraycopy(runs, end * FIELDS, runs, (begin + added.size()) * FIELDS, (size - end) * FIELDS);
        size = newSize;
        for (int i = 0; i < added.size(); i++) {
            set(begin + i, added.get(i));
            count(added.get(i), 1);
        }
        if (size * FIELDS < runs.length / 4) {
            runs = Arrays.copyOf(runs, 2 * size * FIELDS);
        }
    }

    private void reserve(int count) {
        if (count * FIELDS > runs.length) {
            runs = Arrays.copyOf(runs, (count + count / 2) * FIELDS);
        }
    }

    private void count(Run run, int sign) {
        bytes += (long) sign * run.recordBytes();
        segments.addLive(run.segment(), (long) sign * run.recordBytes());
    }

    /**
     * The first consecutive entries after {@code index} that are in {@code segment}; null if there are none. Stops
     * after the {@link Run} that exceeds {@code maxBytes}.
     */
    @Nullable
    Span firstIn(long segment, long index, long maxBytes) {
        int begin = find(index + 1);
        while (begin < size && !isIn(begin, segment)) {
            begin++;
        }
        int end = begin;
        for (long found = 0; end < size && isIn(end, segment) && found <= Math.max(0, maxBytes); end++) {
            found += get(end).recordBytes();
        }
        return begin == end ? null : new Span(Math.max(index + 1, runs[begin * FIELDS]), last(end - 1));
    }

    private boolean isIn(int position, long segment) {
        return runs[position * FIELDS + 1] >>> OFFSET_BITS == segment;
    }

    /** The first index after {@code base} that has no entry. */
    long firstMissing(long base) {
        long next = base + 1;
        for (int i = 0; i < size && runs[i * FIELDS] == next; i++) {
            next = last(i) + 1;
        }
        return next;
    }
}
