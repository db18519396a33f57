package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Key-value pairs that clients can list in parts, one per query, during concurrent writes. A list shows the pairs as
 * they were when it began: it saves the old value of each pair that changes before the list reaches it.
 *
 * <pre>
 *   pairs        a=1 b=2 c=3
 *   first part   a=1
 *   delete b, set bb=5, set c=4
 *   last part    b=2 c=3
 * </pre>
 */
final class ListedPairs implements Pairs {
    /** A {@link Part} ends when its keys and values exceed this size. */
    private static final int MAX_PART_BYTES = 64 << 10;

    /** The maximum number of listings in progress. Beyond it, the least recently read one is aborted. */
    static final int MAX_LISTS = 1024;

    /** The heap overhead of a saved pair, in addition to its key and value. */
    private static final long OVERHEAD_BYTES = 128;

    private final Pairs pairs;
    private final long maxKeptBytes;

    /** The listings in progress by their client-chosen number, the least recently read first. */
    private final Map<Long, Progress> lists = new LinkedHashMap<>();

    /**
     * Lists {@code pairs}, which are changed only through this object.
     *
     * @param maxKeptBytes the limit for the old values of all lists. Beyond it, the list with the most bytes is ended
     */
    ListedPairs(Pairs pairs, long maxKeptBytes) {
        this.pairs = pairs;
        this.maxKeptBytes = maxKeptBytes;
    }

    /** Limits the old values that are saved for listings in progress to a sixteenth of the heap. */
    ListedPairs(Pairs pairs) {
        this(pairs, Runtime.getRuntime().maxMemory() / 16);
    }

    /** The state of one listing: the key that it has reached, and the old values of later keys that have changed. */
    private static final class Progress {
        private final String prefix;
        private final Predicate<Bytes> isShown;

        /** The list has passed all keys up to this one, so their old values need not be saved. */
        private String reached;

        /** The old values of keys that have changed since the list began; empty if the key had no value. */
        private final TreeMap<String, Optional<Bytes>> old = new TreeMap<>();

        private long keptBytes;

        Progress(String prefix, Predicate<Bytes> isShown) {
            this.prefix = prefix;
            this.isShown = isShown;
            this.reached = prefix;
        }

        long keptBytes() {
            return keptBytes;
        }

        void keep(String key, @Nullable Bytes value) {
            if (key.startsWith(prefix)
                    && key.compareTo(reached) > 0
                    && old.putIfAbsent(key, Optional.ofNullable(value)) == null) {
                keptBytes += sizeOf(key, value);
            }
        }

        private static long sizeOf(String key, @Nullable Bytes value) {
            return OVERHEAD_BYTES + key.length() + (value == null ? 0 : value.length());
        }

        /** Removes and returns the saved old value with the lowest key. */
        Map.Entry<String, Optional<Bytes>> pollOld() {
            Map.Entry<String, Optional<Bytes>> first = old.pollFirstEntry();
            keptBytes -= sizeOf(first.getKey(), first.getValue().orElse(null));
            return first;
        }
    }

    /** The next part of a list. Its keys are without the prefix. */
    record Part(List<Map.Entry<String, Bytes>> pairs, boolean isLast) {}

    /**
     * Begins a list and returns its first part.
     *
     * @param prefix the beginning of the keys to list
     * @param isShown whether a value is listed; must always give the same answer for the same value
     */
    Part begin(long list, String prefix, Predicate<Bytes> isShown) {
        lists.put(list, new Progress(prefix, isShown));
        if (lists.size() > MAX_LISTS) {
            lists.remove(lists.keySet().iterator().next());
        }
        return next(list);
    }

    /**
     * Continues a list.
     *
     * @throws IllegalStateException if it has ended
     */
    Part next(long list) {
        Progress progress = lists.remove(list);
        if (progress == null) {
            throw new IllegalStateException("the list was aborted: it was read too slowly while pairs changed, or" + " "
                    + MAX_LISTS + " other lists were started, or a snapshot replaced the pairs");
        }
        Part part = read(progress);
        if (!part.isLast()) {
            lists.put(list, progress);
        }
        return part;
    }

    /** Ends a list before its last part; does nothing if it has already ended. */
    void end(long list) {
        lists.remove(list);
    }

    /** Reads a listing's next part. Old values that were saved for the listing take precedence over current ones. */
    private Part read(Progress list) {
        List<Map.Entry<String, Bytes>> part = new ArrayList<>();
        Iterator<Map.Entry<String, Bytes>> rest = pairs.from(list.reached + '\0');
        Map.@Nullable Entry<String, Bytes> present = next(rest, list.prefix);
        long bytes = 0;
        while (bytes <= MAX_PART_BYTES && (present != null || !list.old.isEmpty())) {
            @Nullable Bytes value;
            if (present != null && (list.old.isEmpty() || present.getKey().compareTo(list.old.firstKey()) < 0)) {
                list.reached = present.getKey();
                value = present.getValue();
                present = next(rest, list.prefix);
            } else {
                Map.Entry<String, Optional<Bytes>> old = list.pollOld();
                list.reached = old.getKey();
                value = old.getValue().orElse(null);
                if (present != null && present.getKey().equals(list.reached)) {
                    present = next(rest, list.prefix);
                }
            }
            if (value != null && list.isShown.test(value)) {
                part.add(Map.entry(list.reached.substring(list.prefix.length()), value));
                bytes += list.reached.length() + value.length();
            }
        }
        return new Part(part, present == null && list.old.isEmpty());
    }

    private static Map.@Nullable Entry<String, Bytes> next(Iterator<Map.Entry<String, Bytes>> rest, String prefix) {
        Map.@Nullable Entry<String, Bytes> next = rest.hasNext() ? rest.next() : null;
        return next == null || !next.getKey().startsWith(prefix) ? null : next;
    }

    private void keep(String key) {
        if (lists.isEmpty()) {
            return;
        }
        Bytes value = pairs.get(key);
        lists.values().forEach(list -> list.keep(key, value));
        while (lists.values().stream().mapToLong(Progress::keptBytes).sum() > maxKeptBytes) {
            lists.entrySet().stream()
                    .max(Comparator.comparingLong(list -> list.getValue().keptBytes()))
                    .map(Map.Entry::getKey)
                    .ifPresent(lists::remove);
        }
    }

    @Override
    public void put(String key, Bytes value) {
        keep(key);
        pairs.put(key, value);
    }

    @Override
    public boolean remove(String key) {
        keep(key);
        return pairs.remove(key);
    }

    @Override
    public @Nullable Bytes get(String key) {
        return pairs.get(key);
    }

    @Override
    public int size() {
        return pairs.size();
    }

    @Override
    public Iterator<Map.Entry<String, Bytes>> from(String first) {
        return pairs.from(first);
    }
}
