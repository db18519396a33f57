package io.raftkit.store;

import io.raftkit.error.StorageException;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogStore.Context;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BlockingLog} that readers share with the {@link DiskWorker}.
 *
 * <p>Its lock guards the content of the log. It is held while the log changes, but not while it syncs, and by readers
 * unless the log allows concurrent reads. Only {@link #read}, {@link #risks} and {@link #verifier} may be called
 * without the lock of the {@link DiskWorker}.
 */
public final class GuardedLog implements RiskSource, Verifiable {
    private final ReentrantLock content = new ReentrantLock();
    private final BlockingLog log;
    private final LogSpace space;
    private final WriteQueue queue;

    /** Readers see the writes in {@code queue} on top of {@code log}. */
    public GuardedLog(BlockingLog log, WriteQueue queue) {
        this.log = log;
        this.space = LogSpace.of(log);
        this.queue = queue;
    }

    /** Reads durable and queued entries, see {@link LogStore#read}. */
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
        if (queue.isClosed()) {
            throw new StorageException("the log is closed");
        }
        try {
            return queue.overlay().read(log, after, upTo, maxBytes);
        } catch (IOException e) {
            throw new StorageException("entry " + (after + 1) + " cannot be read: " + e, e);
        }
    }

    /** Opens the log, and shows its entries to readers. */
    RecoveredLog recover(Context context) throws IOException {
        content.lock();
        try {
            RecoveredLog recovered = log.recover(context.group(), context.self());
            queue.overlay().recovered(recovered);
            return recovered;
        } finally {
            content.unlock();
        }
    }

    /** See {@link WriteBatch#applyTo}. */
    @Nullable
    NoSpaceException apply(WriteBatch batch) throws IOException {
        content.lock();
        try {
            return batch.applyTo(log);
        } finally {
            content.unlock();
        }
    }

    /** The entry at the index of {@link WriteQueue#takePartialCompaction}; null if there is nothing to compact. */
    @Nullable
    LogId takePartialCompaction() throws IOException {
        long index = queue.takePartialCompaction();
        if (index == 0) {
            return null;
        }
        content.lock();
        try {
            List<LogEntry> found = log.read(index - 1, index, Long.MAX_VALUE);
            return found.isEmpty() ? null : found.getFirst().id();
        } finally {
            content.unlock();
        }
    }

    void compact(LogId upTo) throws IOException {
        content.lock();
        try {
            log.compact(upTo);
        } finally {
            content.unlock();
        }
    }

    /** Takes no lock: readers do not wait for a sync. */
    void sync() throws IOException {
        log.sync();
    }

    /** See {@link IdleMark#needsMark}. */
    boolean needsMark() {
        return log instanceof IdleMark marked && marked.needsMark();
    }

    /** Writes the {@link IdleMark}. Takes no lock, like {@link #sync}. */
    void mark() throws IOException {
        if (log instanceof IdleMark marked) {
            marked.mark();
        }
    }

    /** See {@link Preallocation#measure}. Takes no lock: call it only while the log opens. */
    void measure(Preallocation preallocation, Context context) {
        preallocation.measure(space, context);
    }

    /** See {@link Preallocation#advance}. */
    void preallocate(Preallocation preallocation, Context context) {
        content.lock();
        try {
            preallocation.advance(space, context);
        } finally {
            content.unlock();
        }
    }

    /** Closes the log. Call {@link WriteQueue#beginClose} first, so that no reader accesses the closed log. */
    void close() throws IOException {
        content.lock();
        try {
            log.close();
        } finally {
            content.unlock();
        }
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(log);
    }

    @Override
    public Verifier verifier() {
        return Verifiable.of(log);
    }
}
