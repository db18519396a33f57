package io.raftkit.store;

import io.raftkit.error.StorageException;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogStore.Context;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.NoSpaceException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The writes and the compaction that wait for the disk loop, and whether the store accepts more.
 *
 * <p>Thread-safe. Its monitor guards all fields and is never held during I/O. The same monitor guards whether the store
 * is open, closed or failed, so that no write is added after closing or a failure has emptied the queue.
 */
public final class WriteQueue {
    private static final long MAX_WRITE_BYTES = 1 << 30;

    private final DeferredCallbacks callbacks;
    private final LogOverlay overlay = new LogOverlay();
    private final Deque<QueuedWrite> writes = new ArrayDeque<>(4);

    private long lastNumber;
    private long durableNumber;
    private @Nullable LogId compaction;

    /** The highest index that was handed out for a compaction. */
    private long compactedTo;

    /** The highest index up to which a compaction was requested. Unlike {@link #compaction}, it outlasts a reset. */
    private long requestedTo;

    /** Whether a compaction was requested since the last {@link #takePartialCompaction}. */
    private boolean mayFreeMore;

    /** Why the first queued write waits; null if it does not. */
    private @Nullable NoSpaceException shortage;

    private boolean isDrainScheduled;

    // The state of the store: it is opened once, and accepts writes until it is closed or fails.
    private boolean claimed;
    private @Nullable Context context;
    private boolean closed;
    private @Nullable StorageException failure;

    /** A queue that accepts no writes yet. Leaves it to {@code callbacks} to fail the futures of writes. */
    public WriteQueue(DeferredCallbacks callbacks) {
        this.callbacks = callbacks;
    }

    /** Queues a write and shows it to readers, see {@link LogStore#write}. */
    public CompletionStage<Void> write(LogWrite write) {
        long bytes = LogEntry.sizeBytes(write.entries());
        if (bytes > MAX_WRITE_BYTES) {
            throw new IllegalArgumentException(
                    "a log write of " + bytes + " bytes is larger than the limit of " + MAX_WRITE_BYTES);
        }
        return add(new QueuedWrite(null, write, bytes));
    }

    /** Queues a reset and shows it to readers, see {@link LogStore#reset}. */
    public CompletionStage<Void> reset(LogId lastIncluded) {
        return add(new QueuedWrite(lastIncluded, LogWrite.append(List.of()), 0));
    }

    private synchronized CompletionStage<Void> add(QueuedWrite write) {
        if (!acceptsWrites()) {
            return CompletableFuture.failedFuture(reason());
        }
        write.show(overlay, lastNumber + 1);
        lastNumber++;
        writes.add(write);
        if (write.isReset()) {
            compaction = null; // the reset has removed those entries
            compactedTo = Math.min(compactedTo, write.compactableTo());
            requestedTo = Math.min(requestedTo, write.compactableTo());
        }
        return write;
    }

    /** Queues a compaction in place of an earlier one, see {@link LogStore#compact}. */
    public synchronized void compact(LogId upTo) {
        if (acceptsWrites()) {
            if (overlay.compact(upTo)) {
                compaction = upTo;
            }
            mayFreeMore |= upTo.index() > requestedTo;
            requestedTo = Math.max(requestedTo, upTo.index());
        }
    }

    /** The queued entries as readers see them. */
    LogOverlay overlay() {
        return overlay;
    }

    /**
     * Returns true if there is work for the disk loop and no task is scheduled for it yet. The caller must then
     * schedule a task that does the work and calls {@link #endDrain}.
     */
    synchronized boolean claimDrain(boolean isPreallocationDue) {
        boolean isWritable = shortage == null && (!writes.isEmpty() || isPreallocationDue);
        boolean hasWork = isWritable || mayFreeMore || isCompactable(durableNumber);
        boolean isDue = !isDrainScheduled && acceptsWrites() && hasWork;
        isDrainScheduled |= isDue;
        return isDue;
    }

    synchronized void endDrain() {
        isDrainScheduled = false;
    }

    synchronized boolean isEmpty() {
        return writes.isEmpty();
    }

    /** Moves the first writes to {@code batch}, unless they wait for space. */
    synchronized void fill(WriteBatch batch, long maxBytes) {
        if (shortage == null) {
            batch.takeFrom(writes, maxBytes, Integer.MAX_VALUE);
        }
    }

    /** Like {@link #fill}, but takes only a part of a first write that exceeds one of the limits. */
    synchronized void fillWithin(WriteBatch batch, long maxBytes, int maxEntries) {
        if (shortage == null && !writes.isEmpty()) {
            QueuedWrite part = writes.element().splitOff(maxBytes, maxEntries);
            if (part != null) {
                writes.addFirst(part);
            }
            batch.takeFrom(writes, maxBytes, maxEntries);
        }
    }

    /**
     * Removes and returns the pending compaction, if the log contains its last entry now that {@code batch} has been
     * passed to the log. Otherwise returns null.
     */
    synchronized @Nullable LogId takeCompaction(WriteBatch batch) {
        if (!isCompactable(durableNumber + batch.appliedWhole())) {
            return null;
        }
        LogId taken = Objects.requireNonNull(compaction);
        compaction = null;
        compactedTo = taken.index();
        return taken;
    }

    /**
     * Returns the index up to which the log can be compacted now, while the rest of a compaction waits for
     * queued writes; 0 if there is nothing new to compact. Those writes may need the space that this frees.
     *
     * <pre>
     *   durable     1 2 3 4 5
     *   queued                6 7 8      compact(7): up to 5 now, and up to 7 once that is written
     * </pre>
     *
     * <p>Call it between batches: each write must be either durable or in the queue.
     */
    synchronized long takePartialCompaction() {
        mayFreeMore = false;
        boolean isHeldUp =
                overlay.isResetPending() ? shortage != null : compaction != null && !isCompactable(durableNumber);
        long index =
                isHeldUp ? writes.stream().mapToLong(QueuedWrite::compactableTo).reduce(requestedTo, Math::min) : 0;
        if (index <= compactedTo) {
            return 0;
        }
        compactedTo = index;
        return index;
    }

    /** Whether a compaction is pending, and can run after the write with the sequence number {@code number}. */
    private boolean isCompactable(long number) {
        return compaction != null && overlay.isInLog(compaction.index(), number);
    }

    /**
     * Records that the writes that {@code batch} has passed to the log are durable: readers find their entries in the
     * log from now on.
     */
    void durable(WriteBatch batch) {
        overlay.durable(advanceDurable(batch.appliedWhole()));
    }

    private synchronized long advanceDurable(int count) {
        durableNumber += count;
        return durableNumber;
    }

    /**
     * Puts the writes of {@code batch} that are not in the log back at the front.
     *
     * @param reason why they wait until {@link #stopWaitingForSpace}; null if they need not wait
     */
    synchronized void putBack(WriteBatch batch, @Nullable NoSpaceException reason) {
        batch.returnRestTo(writes);
        shortage = reason;
    }

    /** Why the first queued write waits; null if it does not. */
    synchronized @Nullable NoSpaceException shortage() {
        return shortage;
    }

    synchronized void stopWaitingForSpace() {
        shortage = null;
    }

    /**
     * Reserves the store for the caller, who is about to open it.
     *
     * @throws StorageException if it was called before, or the store is closed
     */
    synchronized void beginOpen() {
        if (claimed || closed) {
            throw new StorageException(
                    "the log " + (closed ? "is closed" : "is open already") + ": a store is opened once");
        }
        claimed = true;
    }

    /** Accepts writes from now on. */
    synchronized void opened(Context opened) {
        context = opened;
    }

    /** The context that the store was opened with. */
    synchronized Context context() {
        return Objects.requireNonNull(context, "the log is not open");
    }

    /** Refuses further writes, and keeps the queued ones. Returns whether this is the first call. */
    synchronized boolean beginClose() {
        boolean isFirst = !closed;
        closed = true;
        return isFirst;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    synchronized boolean hasFailed() {
        return failure != null;
    }

    synchronized boolean acceptsWrites() {
        return context != null && !closed && failure == null;
    }

    /** Why writes are refused. */
    synchronized StorageException reason() {
        return failure != null ? failure : new StorageException("the log is closed, or was never opened");
    }

    /** Fails the writes that were taken from the queue, then those left in it, and all later ones. */
    synchronized void fail(Throwable cause, List<QueuedWrite> taken) {
        failWith(
                new StorageException(
                        "the log failed and takes no more writes: " + DiskSpace.explain(cause)
                                + ". Fix that cause, then start the node again",
                        cause),
                taken);
    }

    /** Like {@link #fail}, but the writes get {@code error} unwrapped, or the earlier failure if there was one. */
    synchronized void failWith(StorageException error, List<QueuedWrite> taken) {
        StorageException reason = failure != null ? failure : error;
        failure = reason;
        List<QueuedWrite> lost = new ArrayList<>(taken);
        lost.addAll(writes);
        writes.clear();
        lost.forEach(write -> callbacks.add(() -> write.fail(reason)));
    }
}
