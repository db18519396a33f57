package io.raftkit.runtime.node;

import io.raftkit.model.LogEntry;
import java.util.List;

/**
 * The size of entries on the heap, which is several times their size in the log if they are small. Limits on entries
 * that are in flight, waiting for the core, or cached count this size.
 */
public final class HeapBytes {
    /** Heap bytes per entry beyond its size in the log: two objects, an array header, and references in collections. */
    static final int OVERHEAD_BYTES = 120;

    private HeapBytes() {}

    public static int of(LogEntry entry) {
        return entry.sizeBytes() + OVERHEAD_BYTES;
    }

    public static long of(List<LogEntry> entries) {
        return LogEntry.sizeBytes(entries) + (long) OVERHEAD_BYTES * entries.size();
    }
}
