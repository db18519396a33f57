package io.raftkit.store;

import io.raftkit.error.StorageException;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A write or reset in the {@link WriteQueue}. It is also the future that its caller got, and the callback that
 * completes this future: a write needs no other object.
 */
final class QueuedWrite extends CompletableFuture<Void> implements Runnable {
    private static final LogWrite NOTHING = LogWrite.append(List.of());

    private long bytes;

    /** Whether this is the beginning of a write whose rest follows in the queue. Nobody waits for such a part. */
    private boolean isPart;

    // Changes that are passed to the log before the entries. Each is cleared once the log has accepted it.
    private @Nullable LogId reset;
    private @Nullable HardState hardState;
    private boolean truncates;

    private LogWrite write;
    private long compactableTo;

    private DiskListener listener = DiskListener.NONE;
    private long syncNanos;

    /**
     * A write that is not part of the log yet.
     *
     * @param reset the log restarts after this entry before the write; null if it does not
     * @param bytes size of the write's entries
     */
    QueuedWrite(@Nullable LogId reset, LogWrite write, long bytes) {
        this.reset = reset;
        this.write = write;
        this.hardState = write.hardState();
        this.bytes = bytes;
    }

    /**
     * Makes the write visible to readers.
     *
     * @param number the sequence number of the write
     * @throws IllegalArgumentException if it does not fit the log
     */
    void show(LogOverlay overlay, long number) {
        compactableTo = Math.min(overlay.lastIndex(), reset == null ? write.truncateAfter() : reset.index() - 1);
        if (reset != null) {
            overlay.reset(number, reset);
        }
        truncates = overlay.write(number, write);
    }

    /**
     * The highest index up to which the log may be compacted before this write. For a reset, it lies before the
     * snapshot's last entry, where the old log may have another term.
     */
    long compactableTo() {
        return compactableTo;
    }

    long bytes() {
        return bytes;
    }

    List<LogEntry> entries() {
        return write.entries();
    }

    boolean isReset() {
        return reset != null;
    }

    boolean isPart() {
        return isPart;
    }

    /**
     * Moves the changes before the entries, and the first entries within both limits, to a new write that must precede
     * this one. Moves at least one entry. Returns null if none would be left.
     */
    @Nullable
    QueuedWrite splitOff(long maxBytes, int maxEntries) {
        List<LogEntry> all = entries();
        if (all.size() < 2 || (bytes <= maxBytes && all.size() <= maxEntries)) {
            return null;
        }
        int count = 1;
        long taken = all.getFirst().sizeBytes();
        while (count < maxEntries && taken + all.get(count).sizeBytes() <= maxBytes) {
            taken += all.get(count++).sizeBytes();
        }
        var part = new QueuedWrite(null, new LogWrite(hardState, write.truncateAfter(), all.subList(0, count)), taken);
        part.isPart = true;
        part.truncates = truncates;
        part.compactableTo = compactableTo;
        write = LogWrite.append(all.subList(count, all.size()));
        bytes -= taken;
        hardState = null;
        truncates = false;
        return part;
    }

    /** Whether nothing but its entries is left to be passed to the log. */
    boolean isAppend() {
        return reset == null && hardState == null && !truncates;
    }

    /**
     * Passes everything but the entries to the log. If one of the calls finds no space, the next attempt begins with
     * that call.
     */
    void applyState(BlockingLog log) throws IOException {
        if (reset != null) {
            log.reset(reset);
            reset = null;
        }
        if (hardState != null) {
            log.hardState(hardState);
            hardState = null;
        }
        if (truncates) {
            log.truncateAfter(write.truncateAfter());
            truncates = false;
        }
    }

    /** Makes {@link #run} report {@code nanos}, the duration of the sync of this write's batch, to the listener. */
    void reportSync(DiskListener to, long nanos) {
        listener = to;
        syncNanos = nanos;
    }

    /** Completes the future, and reports the sync time. Called once the write is durable. */
    @Override
    public void run() {
        write = NOTHING; // releases the entries, because the caller may keep this future for a long time
        listener.synced(syncNanos);
        complete(null);
    }

    void fail(StorageException reason) {
        write = NOTHING;
        completeExceptionally(reason);
    }
}
