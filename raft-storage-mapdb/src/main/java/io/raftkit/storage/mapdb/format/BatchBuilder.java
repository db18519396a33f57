package io.raftkit.storage.mapdb.format;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.util.ArrayList;
import java.util.List;

/**
 * The next batch: the net result of all changes to the log since the previous batch.
 *
 * <p>Example: append 8 and 9, truncate after 8, append 9' makes one batch with 8 and 9'.
 */
public final class BatchBuilder {
    /** The caller's list after a single append, or a private copy (see {@link #isOwn}) after further changes. */
    private List<LogEntry> entries = List.of();

    private boolean isOwn;

    private long entryBytes;
    private HardState hardState;
    private LogId after;
    private boolean isReset;
    private boolean isChanged;

    /** Begins with a log that ends at {@code last}. */
    public BatchBuilder(LogId last, HardState hardState) {
        this.after = last;
        this.hardState = hardState;
    }

    /** Whether nothing has changed since the last batch. */
    public boolean isEmpty() {
        return !isChanged;
    }

    public boolean isReset() {
        return isReset;
    }

    public HardState hardState() {
        return hardState;
    }

    /** The entry before the first one of the batch. */
    public LogId after() {
        return after;
    }

    /** The total size of the batch's entries, in bytes. */
    public long entryBytes() {
        return entryBytes;
    }

    public void hardState(HardState state) {
        hardState = state;
        isChanged = true;
    }

    /** Adds entries, of {@code bytes} in all. The list must not change before the batch is written. */
    public void append(List<LogEntry> more, long bytes) {
        if (entries.isEmpty()) {
            entries = more;
            isOwn = false;
        } else {
            own().addAll(more);
        }
        entryBytes += bytes;
        isChanged = true;
    }

    /** Removes the batch's entries after {@code index}. */
    public void truncateAfter(long index) {
        own().subList((int) (index - after.index()), entries.size()).clear();
        entryBytes = LogEntry.sizeBytes(entries);
        isChanged = true;
    }

    /** Removes all entries of the batch, and makes the batch truncate the written log after {@code last}. */
    public void truncateAfter(LogId last) {
        entries = List.of();
        entryBytes = 0;
        after = last;
        isChanged = true;
    }

    /** Removes all entries, and restarts the log after {@code lastIncluded}. */
    public void reset(LogId lastIncluded) {
        truncateAfter(lastIncluded);
        isReset = true;
    }

    private List<LogEntry> own() {
        if (!isOwn) {
            entries = new ArrayList<>(entries);
            isOwn = true;
        }
        return entries;
    }

    /** Returns the batch, and begins the one after it. */
    public Batch build() {
        Batch batch = new Batch(after, isReset, hardState, entries);
        after = batch.last();
        entries = List.of();
        entryBytes = 0;
        isReset = false;
        isChanged = false;
        return batch;
    }
}
