package io.raftkit.storage.rocksdb;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of key ranges (gaps) in which scans found only deleted keys. Without this cache, taking the first entry of a
 * queue or the last of a stack would step over all entries that were taken before. Not thread-safe.
 */
final class Gaps {
    /** Puts split gaps. At this number of gaps, the cache is cleared to bound memory; scans then fill it again. */
    private static final int MAX_SPLIT_GAPS = 4096;

    /** The key ranges known to be empty, by their first keys. Gaps are not empty, and neither overlap nor touch. */
    private final NavigableMap<byte[], Span> gaps = new TreeMap<>(Arrays::compareUnsigned);

    /** If a scan of {@code span} would start inside a gap, returns the span without that gap. */
    Span skip(Span span) {
        byte[] end = span.end();
        if (span.isDescending()) {
            Span gap = valueOf(end == null ? gaps.lastEntry() : gaps.lowerEntry(end));
            return gap != null && reaches(gap, end) ? new Span(span.first(), gap.first(), true) : span;
        }
        Span gap = containing(span.first());
        if (gap == null) {
            return span;
        }
        byte[] after = gap.end();
        return after == null ? new Span(span.first(), span.first(), false) : new Span(after, end, false);
    }

    /** Records that no key in this span has a value. */
    void add(Span empty) {
        if (empty.isEmpty()) {
            return;
        }
        Span before = reaching(empty.first());
        byte[] first = before == null ? empty.first() : before.first();
        byte[] end = empty.end();
        Span after = end == null ? null : reaching(end);
        if (after != null) {
            end = after.end();
        }
        (end == null ? gaps.tailMap(first) : gaps.subMap(first, end)).clear();
        gaps.put(first, new Span(first, end, false));
    }

    /** Records a put, splitting the gap that contains the key. */
    void fill(byte[] key) {
        Span gap = containing(key);
        if (gap == null) {
            return;
        }
        gaps.remove(gap.first());
        if (gaps.size() >= MAX_SPLIT_GAPS) {
            gaps.clear();
        }
        add(new Span(gap.first(), key, false));
        add(gap.after(key));
    }

    /** Records a deletion. If the key is adjacent to a gap, the gap grows to include the key. */
    void delete(byte[] key) {
        if (gaps.isEmpty()) {
            return;
        }
        byte[] next = Arrays.copyOf(key, key.length + 1);
        if (reaching(key) != null || gaps.containsKey(next)) {
            add(new Span(key, next, false));
        }
    }

    private @Nullable Span containing(byte[] key) {
        Span gap = valueOf(gaps.floorEntry(key));
        return gap != null && gap.contains(key) ? gap : null;
    }

    /** The gap that contains {@code key}, or whose exclusive end is {@code key}; null if there is none. */
    private @Nullable Span reaching(byte[] key) {
        Span gap = valueOf(gaps.floorEntry(key));
        return gap != null && reaches(gap, key) ? gap : null;
    }

    private static boolean reaches(Span gap, byte @Nullable [] bound) {
        return gap.end() == null || (bound != null && Arrays.compareUnsigned(bound, gap.end()) <= 0);
    }

    private static @Nullable Span valueOf(Map.@Nullable Entry<byte[], Span> entry) {
        return entry == null ? null : entry.getValue();
    }
}
