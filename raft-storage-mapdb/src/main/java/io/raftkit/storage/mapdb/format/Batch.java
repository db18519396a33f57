package io.raftkit.storage.mapdb.format;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.util.List;

/**
 * Changes of the log that are written and synced together: remove the entries after {@code after}, append others, and
 * set term and vote. After a crash the log has all of them or none.
 *
 * @param after the entry before the first of {@code entries}; the batch removes the entries after it
 * @param reset whether the batch also removes all entries up to {@code after}, so that the log restarts there
 * @param hardState term and vote after the batch
 * @param entries consecutive, from {@code after.index() + 1}
 */
public record Batch(LogId after, boolean reset, HardState hardState, List<LogEntry> entries) {
    /** The end of the log after this batch. */
    public LogId last() {
        return entries.isEmpty() ? after : entries.getLast().id();
    }

    /** Throws unless the entries follow {@code after} with consecutive indexes and non-decreasing terms. */
    public void check() {
        long lastTerm = after.term();
        long lastIndex = after.index();
        for (LogEntry entry : entries) {
            if (entry.index() != lastIndex + 1 || entry.term() < lastTerm) {
                throw new IllegalStateException(entry.id() + " cannot follow " + new LogId(lastTerm, lastIndex));
            }
            lastTerm = entry.term();
            lastIndex = entry.index();
        }
    }
}
