package io.raftkit.spi;

import io.raftkit.error.StorageException;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Makes a {@link LogStore} of a {@link BlockingLog}: a queue with group commit. One {@link BlockingLog#sync} makes all
 * writes durable that were queued during the previous sync.
 *
 * <pre>
 *   raft loop   write 1 . write 2 . write 3 . . . . . . . . . . .
 *   disk loop           [append 1, sync] . [append 2 and 3, sync]
 * </pre>
 *
 * <p>Readers see a write as soon as {@link #write} returns: it is read from memory until it is durable.
 *
 * <p>If the log throws {@link NoSpaceException}, writes wait in their order. {@link DiskListener#full} is called, and
 * the store tries again every second and after each compaction. After any other failure the store takes no more writes:
 * all that are queued or come later fail with the same exception. Durable entries can still be read.
 *
 * <pre>{@code
 * RaftNode node = RaftNode.builder().log(new BlockingLogStore(new MyLog(directory))) ...
 * }</pre>
 */
public final class BlockingLogStore implements LogStore {
    private static final long MAX_WRITE_BYTES = 1 << 30;

    private final BlockingLog log;
    private final LogOverlay overlay = new LogOverlay();

    /** Completes futures and calls the listener while no lock is held: they may write to this store or close it. */
    private final DeferredCallbacks callbacks = new DeferredCallbacks();

    private final DiskSpace space = new DiskSpace(callbacks, this::retry);

    /** Held while the log changes or syncs: {@link #close} may be called on any thread. */
    private final ReentrantLock disk = new ReentrantLock();

    /**
     * Held while the log changes, but not while it syncs, and by readers unless the log allows concurrent reads. Taken
     * while holding {@link #disk}, if both are.
     */
    private final ReentrantLock content = new ReentrantLock();

    // Created once: a write should leave little garbage.
    private final Runnable drain = this::drain;
    private final DiskTask commit = this::commit;
    private final DiskTask preallocate = this::preallocate;

    /** Guarded by the disk lock. */
    private final WriteBatch batch = new WriteBatch();

    // Guarded by this, which is never held during I/O.
    private final Deque<QueuedWrite> queue = new ArrayDeque<>();
    private @Nullable Context context;
    private long lastNumber;
    private long durableNumber;
    private @Nullable LogId compaction;
    private Preallocation preallocation = Preallocation.DONE;

    /** Why the first queued write waits; null if it does not. */
    private @Nullable NoSpaceException shortage;

    private boolean isDrainScheduled;
    private boolean claimed;
    private boolean closed;
    private @Nullable StorageException failure;

    private enum Preallocation {
        /** Nothing to do, as far as is known: the next batch may change that. */
        DONE,
        /** There is more to do, also while no write is queued. */
        DUE,
        /** It has failed, and waits for {@link #retry}. */
        FAILED
    }

    private interface DiskTask {
        void run() throws IOException;
    }

    /** A store that is still to be opened by {@link #recover}. */
    public BlockingLogStore(BlockingLog log) {
        this.log = log;
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException also if it was called before, or the store is closed; an open log stays open
     */
    @Override
    public RecoveredLog recover(Context context) {
        disk.lock();
        try {
            claim();
            return open(context);
        } finally {
            disk.unlock();
        }
    }

    private synchronized void claim() {
        if (claimed || closed) {
            throw new StorageException(
                    "the log " + (closed ? "is closed" : "is open already") + ": a store is opened once");
        }
        claimed = true;
    }

    private RecoveredLog open(Context opened) {
        content.lock();
        try {
            RecoveredLog recovered = log.recover(opened.group(), opened.self());
            overlay.recovered(recovered);
            synchronized (this) {
                context = opened;
            }
            return recovered;
        } catch (IOException | RuntimeException e) {
            closeAfter(e);
            throw e instanceof StorageException refused
                    ? refused
                    : new StorageException("the log cannot be opened: " + e, e);
        } finally {
            content.unlock();
        }
    }

    private void closeAfter(Exception cause) {
        beginClose();
        try {
            log.close();
        } catch (IOException | RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the entries leave a gap or have more than 1 GiB, or if the truncation reaches
     *     below the compacted entries; nothing is written then
     */
    @Override
    public CompletionStage<Void> write(LogWrite write) {
        long bytes = LogEntry.sizeBytes(write.entries());
        if (bytes > MAX_WRITE_BYTES) {
            throw new IllegalArgumentException("a write of " + bytes + " bytes is larger than " + MAX_WRITE_BYTES);
        }
        return enqueue(new QueuedWrite(null, write, bytes));
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        return enqueue(new QueuedWrite(lastIncluded, LogWrite.append(List.of()), 0));
    }

    private CompletionStage<Void> enqueue(QueuedWrite write) {
        synchronized (this) {
            if (!acceptsWrites()) {
                return CompletableFuture.failedFuture(reason());
            }
            write.show(overlay, lastNumber + 1);
            lastNumber++;
            queue.add(write);
            if (write.isReset()) {
                compaction = null; // the entries up to it are gone
            }
        }
        scheduleDrain();
        return write;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the log ends before {@code upTo}
     */
    @Override
    public void compact(LogId upTo) {
        synchronized (this) {
            if (acceptsWrites() && overlay.compact(upTo)) {
                compaction = upTo;
            }
        }
        scheduleDrain();
    }

    /** Starts a task on the disk loop if there is work and no task for it. */
    private void scheduleDrain() {
        if (!claimDrain()) {
            return;
        }
        try {
            opened().disk().execute(drain);
        } catch (RuntimeException e) { // the loop is closed
            fail(e, List.of());
            callbacks.run();
        }
    }

    private synchronized boolean claimDrain() {
        boolean isWritable = shortage == null && (!queue.isEmpty() || preallocation == Preallocation.DUE);
        boolean isDue = !isDrainScheduled && acceptsWrites() && (isWritable || isCompactable(durableNumber));
        isDrainScheduled |= isDue;
        return isDue;
    }

    private void drain() {
        try {
            onDisk(commit);
            onDisk(preallocate);
        } finally {
            synchronized (this) {
                isDrainScheduled = false;
            }
            scheduleDrain();
        }
    }

    private void onDisk(DiskTask task) {
        disk.lock();
        try {
            if (acceptsWrites()) {
                task.run();
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e, List.of());
        } finally {
            disk.unlock();
        }
        callbacks.run();
    }

    /** Makes the next batch of queued writes durable, as far as there is space for it. */
    private void commit() {
        takeBatch();
        try {
            NoSpaceException missing = applyBatch();
            boolean isCompacted = compactLog();
            if (!batch.writes().isEmpty() || isCompacted) {
                EventLoop clock = opened().disk();
                long begin = clock.nanoTime();
                log.sync();
                long nanos = clock.nanoTime() - begin;
                overlay.durable(advanceDurable());
                batch.complete(callbacks, opened().listener(), nanos);
            }
            if (missing != null) {
                putBack(missing);
            }
            if (isCompacted || batch.hasReset()) {
                space.freed(opened());
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e, batch.writes());
        } finally {
            batch.clear();
        }
    }

    private synchronized void takeBatch() {
        if (shortage == null) {
            batch.takeFrom(queue);
        }
    }

    private @Nullable NoSpaceException applyBatch() throws IOException {
        content.lock();
        try {
            return batch.applyTo(log);
        } finally {
            content.unlock();
        }
    }

    /** Passes on the last compaction, if the log has its entry; returns whether it may have freed space. */
    private boolean compactLog() throws IOException {
        LogId upTo = takeCompaction();
        if (upTo == null) {
            return false;
        }
        content.lock();
        try {
            log.compact(upTo);
            return true;
        } catch (NoSpaceException e) {
            space.notCompacted(opened(), upTo, e);
            return false;
        } finally {
            content.unlock();
        }
    }

    private synchronized @Nullable LogId takeCompaction() {
        if (!isCompactable(durableNumber + batch.applied())) {
            return null;
        }
        LogId taken = compaction;
        compaction = null;
        return taken;
    }

    /** Whether the pending compaction can run after write {@code number}. */
    private boolean isCompactable(long number) {
        return compaction != null && overlay.isInLog(compaction.index(), number);
    }

    private synchronized long advanceDurable() {
        durableNumber += batch.applied();
        return durableNumber;
    }

    /** Puts writes that found no space back at the front of the queue. They wait, unless others have made progress. */
    private void putBack(NoSpaceException missing) {
        boolean isStuck = batch.applied() == 0;
        synchronized (this) {
            batch.returnRestTo(queue);
            shortage = isStuck ? missing : null;
        }
        if (isStuck) {
            space.missing(opened(), missing);
        }
    }

    /** Tries again to write and preallocate. */
    private void retry() {
        synchronized (this) {
            shortage = null;
            preallocation = Preallocation.DUE;
        }
        scheduleDrain();
    }

    private void preallocate() {
        if (!mayPreallocate()) {
            return;
        }
        Preallocation next = Preallocation.FAILED;
        content.lock();
        try {
            next = log.preallocate() ? Preallocation.DUE : Preallocation.DONE;
            if (next == Preallocation.DONE) {
                space.available(opened(), log.runsShort());
            }
        } catch (NoSpaceException e) {
            space.missing(opened(), e);
        } catch (IOException | RuntimeException e) {
            space.postponed(opened(), e);
        } finally {
            content.unlock();
        }
        synchronized (this) {
            preallocation = next;
        }
    }

    private synchronized boolean mayPreallocate() {
        return shortage == null && preallocation != Preallocation.FAILED;
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        if (log.allowsConcurrentReads()) {
            return readNow(after, upTo, maxBytes);
        }
        content.lock();
        try {
            return readNow(after, upTo, maxBytes);
        } finally {
            content.unlock();
        }
    }

    private List<LogEntry> readNow(long after, long upTo, long maxBytes) {
        if (isClosed()) {
            throw new StorageException("the log is closed");
        }
        try {
            return overlay.read(log, after, upTo, maxBytes);
        } catch (IOException e) {
            throw new StorageException("entry " + (after + 1) + " cannot be read: " + e, e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException if a queued write could not be made durable
     */
    @Override
    public void close() {
        boolean acceptedWrites;
        disk.lock();
        try {
            acceptedWrites = acceptsWrites();
            if (beginClose()) {
                commitRest();
                closeLog();
            }
        } finally {
            disk.unlock();
        }
        callbacks.run();
        if (acceptedWrites && hasFailed()) {
            throw reason();
        }
    }

    /** Commits the queued writes. Fails those for which there is no space, instead of waiting for it. */
    private void commitRest() {
        stopWaitingForSpace();
        while (hasQueued()) {
            commit();
            NoSpaceException missing = shortage();
            if (missing != null) {
                fail(missing, List.of());
            }
        }
    }

    private synchronized void stopWaitingForSpace() {
        shortage = null;
    }

    private synchronized boolean hasQueued() {
        return !queue.isEmpty();
    }

    private synchronized @Nullable NoSpaceException shortage() {
        return shortage;
    }

    private void closeLog() {
        content.lock();
        try {
            log.close();
        } catch (IOException | RuntimeException e) {
            fail(e, List.of());
        } finally {
            content.unlock();
        }
    }

    private synchronized boolean beginClose() {
        boolean isFirst = !closed;
        closed = true;
        return isFirst;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized boolean hasFailed() {
        return failure != null;
    }

    private synchronized boolean acceptsWrites() {
        return context != null && !closed && failure == null;
    }

    private synchronized StorageException reason() {
        return failure != null ? failure : new StorageException("the log is closed, or was never opened");
    }

    /** Fails the writes that were taken from the queue, then those left in it. */
    private synchronized void fail(Throwable cause, List<QueuedWrite> taken) {
        StorageException reason = failure != null
                ? failure
                : new StorageException(
                        "the log failed and takes no more writes: " + DiskSpace.explain(cause)
                                + ". Repair the disk or free space on it, then start the node again",
                        cause);
        failure = reason;
        List<QueuedWrite> lost = new ArrayList<>(taken);
        lost.addAll(queue);
        queue.clear();
        lost.forEach(write -> callbacks.add(() -> write.fail(reason)));
    }

    private synchronized Context opened() {
        return Objects.requireNonNull(context, "the log is not open");
    }
}
