package io.raftkit.runtime.request;

import io.raftkit.model.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads that wait until an index is applied. Those that have timed out are removed once there are many. */
final class ReadsByIndex {
    private static final int MIN_CLEANUP_SIZE = 10_000;

    private final NavigableMap<Long, List<RequestId>> byIndex = new TreeMap<>();
    private final Predicate<RequestId> isPending;
    private int size;
    private int cleanupSize = MIN_CLEANUP_SIZE;

    /** Creates an empty collection. Its cleanup removes the reads for which {@code isPending} is false. */
    ReadsByIndex(Predicate<RequestId> isPending) {
        this.isPending = isPending;
    }

    void add(RequestId id, long index) {
        byIndex.computeIfAbsent(index, any -> new ArrayList<>()).add(id);
        if (++size > cleanupSize) {
            removeTimedOut();
        }
    }

    private void removeTimedOut() {
        byIndex.values().forEach(ids -> ids.removeIf(id -> !isPending.test(id)));
        byIndex.values().removeIf(List::isEmpty);
        size = byIndex.values().stream().mapToInt(List::size).sum();
        cleanupSize = Math.max(MIN_CLEANUP_SIZE, 2 * size);
    }

    /** Removes the reads that wait for {@code index} or an earlier one, and calls {@code action} for each. */
    void reached(long index, Consumer<RequestId> action) {
        while (!byIndex.isEmpty() && byIndex.firstKey() <= index) {
            List<RequestId> ids = byIndex.pollFirstEntry().getValue();
            size -= ids.size();
            ids.forEach(action);
        }
    }

    int size() {
        return size;
    }
}
