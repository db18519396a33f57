package io.raftkit.consensus;

import io.raftkit.model.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The size of the entries that a leader has appended in its term and that are not yet both committed and durable here.
 * Limits the proposals that it accepts.
 */
final class UncommittedBytes {
    private record Batch(long lastIndex, long bytes) {}

    private final Deque<Batch> batches = new ArrayDeque<>();
    private long total;

    long total() {
        return total;
    }

    void appended(List<LogEntry> entries) {
        long bytes = LogEntry.sizeBytes(entries);
        batches.addLast(new Batch(entries.getLast().index(), bytes));
        total += bytes;
    }

    void settled(long index) {
        while (!batches.isEmpty() && batches.getFirst().lastIndex() <= index) {
            total -= batches.removeFirst().bytes();
        }
    }
}
