package io.raftkit.store;

import io.raftkit.error.StorageException;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogStore.Context;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Decides when the log is worked on, and on which thread: opens it, drains the queue on the disk loop, and closes it.
 *
 * <p>Its lock is held while the log opens, changes, syncs or closes, because {@link #close} may be called on any
 * thread. It also guards the {@code GroupCommit}.
 */
public final class DiskWorker {
    private final ReentrantLock disk = new ReentrantLock();

    private final WriteQueue queue;
    private final GuardedLog log;
    private final DeferredCallbacks callbacks;
    private final DiskSpace space;
    private final GroupCommit commits;
    private final Preallocation preallocation;

    private boolean wasRefused;

    // Cached to avoid an allocation per write.
    private final Runnable drain = this::drain;
    private final Runnable commit = this::commit;
    private final Runnable preallocate = this::preallocate;

    /** A worker for a log that is not open yet. Runs {@code callbacks} whenever it has released its lock. */
    public DiskWorker(WriteQueue queue, GuardedLog log, DeferredCallbacks callbacks) {
        this.space = new DiskSpace(callbacks, this::retry);
        this.queue = queue;
        this.log = log;
        this.callbacks = callbacks;
        this.commits = new GroupCommit(queue, log, space, callbacks);
        this.preallocation = new Preallocation(space);
    }

    /** Opens the log on the calling thread, see {@link LogStore#recover}. Closes a log that cannot be opened. */
    public RecoveredLog open(Context context) {
        disk.lock();
        try {
            queue.beginOpen();
            return recover(context);
        } finally {
            disk.unlock();
            callbacks.run();
        }
    }

    private RecoveredLog recover(Context context) {
        try {
            RecoveredLog recovered = log.recover(context);
            log.measure(preallocation, context); // the first write may already find no space
            queue.opened(context);
            markLater();
            return recovered;
        } catch (IOException | RuntimeException e) {
            closeAfter(e);
            throw e instanceof StorageException refused
                    ? refused
                    : new StorageException("the log cannot be opened: " + e, e);
        }
    }

    private void closeAfter(Exception cause) {
        queue.beginClose();
        try {
            log.close();
        } catch (IOException | RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    /**
     * Schedules {@code drain} on the disk loop if there is work to do and no drain is scheduled or running. Does not
     * wait for the disk.
     */
    public void scheduleDrain() {
        if (!queue.claimDrain(preallocation.isDue())) {
            return;
        }
        try {
            queue.context().disk().execute(drain);
        } catch (RuntimeException e) { // the loop is closed
            queue.fail(e, List.of());
            callbacks.run();
        }
    }

    private void drain() {
        try {
            onDisk(commit);
            onDisk(preallocate);
        } finally {
            queue.endDrain();
            scheduleDrain();
        }
    }

    private void onDisk(Runnable task) {
        disk.lock();
        try {
            if (queue.acceptsWrites()) {
                task.run();
            }
        } catch (RuntimeException | Error e) {
            queue.fail(e, List.of());
        } finally {
            disk.unlock();
        }
        callbacks.run();
    }

    private void commit() {
        commits.commitNext();
        markLater();
    }

    private void markLater() {
        if (log.needsMark()) {
            space.markLater(queue.context());
        }
    }

    /**
     * Writes the {@link IdleMark} if the log is idle. After a write that found no space, or a failed allocation, writes
     * the mark only if the failure persists at the next retry, because a failure to write the mark would fail the whole
     * log.
     */
    private void markIfIdle() {
        boolean isRefused = queue.shortage() != null || preallocation.hasFailed();
        if (isRefused ? wasRefused : queue.isEmpty()) {
            mark();
        }
        wasRefused = isRefused;
    }

    private void mark() {
        try {
            log.mark();
        } catch (IOException e) {
            queue.fail(e, List.of());
        }
    }

    private void preallocate() {
        if (queue.shortage() == null && !preallocation.hasFailed()) {
            log.preallocate(preallocation, queue.context());
        }
    }

    /** Writes the {@link IdleMark} if it is due, and retries writes and preallocation. Runs on the disk loop. */
    private void retry() {
        onDisk(this::markIfIdle);
        preallocation.retry();
        queue.stopWaitingForSpace();
        scheduleDrain();
    }

    /**
     * Makes the queued writes durable on the calling thread, and closes the log.
     *
     * @throws StorageException if a queued write could not be made durable
     */
    public void close() {
        boolean acceptedWrites;
        disk.lock();
        try {
            acceptedWrites = queue.acceptsWrites();
            if (queue.beginClose()) {
                commits.commitRest();
                closeLog();
            }
        } finally {
            disk.unlock();
        }
        callbacks.run();
        if (acceptedWrites && queue.hasFailed()) {
            throw queue.reason();
        }
    }

    private void closeLog() {
        try {
            log.close();
        } catch (IOException | RuntimeException e) {
            queue.fail(e, List.of());
        }
    }
}
