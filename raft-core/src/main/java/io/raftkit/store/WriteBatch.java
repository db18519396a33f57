package io.raftkit.store;

import io.raftkit.model.LogEntry;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.NoSpaceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The queued writes that one sync makes durable. Not thread-safe; the object is reused for each batch. */
final class WriteBatch {
    static final long MAX_BYTES = 8 << 20;

    private final List<QueuedWrite> writes = new ArrayList<>();
    private long bytes;
    private int applied;
    private boolean hasReset;

    /** Begins a batch with the first writes of the queue, within both limits in total, but at least one write. */
    void takeFrom(Deque<QueuedWrite> queue, long maxBytes, int maxEntries) {
        long entries = 0;
        while (!queue.isEmpty()) {
            QueuedWrite next = queue.element();
            entries += next.entries().size();
            if (!writes.isEmpty() && (bytes + next.bytes() > maxBytes || entries > maxEntries)) {
                return;
            }
            bytes += next.bytes();
            writes.add(queue.remove());
        }
    }

    List<QueuedWrite> writes() {
        return writes;
    }

    /** Size of the entries that were taken. */
    long bytes() {
        return bytes;
    }

    /** How many writes, from the first on, are in the log. */
    int applied() {
        return applied;
    }

    /** The same without the parts of a write whose rest is not in the log yet. */
    int appliedWhole() {
        int whole = 0;
        for (int i = 0; i < applied; i++) {
            whole += writes.get(i).isPart() ? 0 : 1;
        }
        return whole;
    }

    /** Whether one of the writes that were passed to the log is a reset, which may have freed space. */
    boolean hasReset() {
        return hasReset;
    }

    /**
     * Passes the writes to the log, consecutive entries in one call, until one finds no space.
     *
     * @return why not all of them were passed; null if they were
     */
    @Nullable
    NoSpaceException applyTo(BlockingLog log) throws IOException {
        try {
            while (applied < writes.size()) {
                QueuedWrite first = writes.get(applied);
                boolean isReset = first.isReset();
                first.applyState(log);
                hasReset |= isReset;
                int end = applied + 1;
                while (end < writes.size() && writes.get(end).isAppend()) {
                    end++;
                }
                appendUpTo(end, log);
            }
            return null;
        } catch (NoSpaceException e) {
            return e;
        }
    }

    /** Appends the entries of several writes at once, or one write after the other if there is no space for all. */
    private void appendUpTo(int end, BlockingLog log) throws IOException {
        if (end - applied > 1) {
            List<LogEntry> entries = new ArrayList<>();
            for (int i = applied; i < end; i++) {
                entries.addAll(writes.get(i).entries());
            }
            try {
                append(entries, log);
                applied = end;
            } catch (NoSpaceException e) {
                // There is no space for all writes together. Append them one by one, because the first ones may fit.
            }
        }
        while (applied < end) {
            append(writes.get(applied).entries(), log);
            applied++;
        }
    }

    private static void append(List<LogEntry> entries, BlockingLog log) throws IOException {
        if (!entries.isEmpty()) {
            log.append(entries);
        }
    }

    /**
     * Queues the completion of the first {@link #applied()} writes, which are now durable, and one report of the sync
     * time.
     */
    void complete(DeferredCallbacks callbacks, DiskListener listener, long syncNanos) {
        if (applied > 0) {
            writes.getFirst().reportSync(listener, syncNanos);
        }
        for (int i = 0; i < applied; i++) {
            callbacks.add(writes.get(i));
        }
    }

    /** Puts the writes that are not in the log back to the head of the queue. */
    void returnRestTo(Deque<QueuedWrite> queue) {
        for (int i = writes.size() - 1; i >= applied; i--) {
            queue.addFirst(writes.remove(i));
        }
    }

    /** Empties the batch for reuse. */
    void clear() {
        writes.clear();
        bytes = 0;
        applied = 0;
        hasReset = false;
    }
}
