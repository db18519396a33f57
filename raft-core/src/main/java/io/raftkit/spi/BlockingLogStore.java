package io.raftkit.spi;

import io.raftkit.error.StorageException;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.store.DiskWorker;
import io.raftkit.store.GuardedLog;
import io.raftkit.store.WriteQueue;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Adapts a {@link BlockingLog} to a {@link LogStore} by adding a write queue with group commit. One
 * {@link BlockingLog#sync} makes the writes durable that were queued during the previous sync: at most 8 MiB, 8,192
 * entries, or as much as the log appends in half a second beyond the fixed cost of a call. A longer write takes several
 * syncs.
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
public final class BlockingLogStore implements LogStore, RiskSource, Verifiable {
    private final WriteQueue queue;
    private final GuardedLog log;
    private final DiskWorker worker;

    /** A store that is still to be opened by {@link #recover}. */
    public BlockingLogStore(BlockingLog log) {
        DeferredCallbacks callbacks = new DeferredCallbacks();
        this.queue = new WriteQueue(callbacks);
        this.log = new GuardedLog(log, queue);
        this.worker = new DiskWorker(queue, this.log, callbacks);
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException also if this method was called before, or the store is closed; an open log stays open
     */
    @Override
    public RecoveredLog recover(Context context) {
        return worker.open(context);
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the entries leave a gap or have more than 1 GiB, or if the truncation reaches
     *     below the compacted entries; nothing is written then
     */
    @Override
    public CompletionStage<Void> write(LogWrite write) {
        CompletionStage<Void> durable = queue.write(write);
        worker.scheduleDrain();
        return durable;
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        CompletionStage<Void> durable = queue.reset(lastIncluded);
        worker.scheduleDrain();
        return durable;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the log ends before {@code upTo}
     */
    @Override
    public void compact(LogId upTo) {
        queue.compact(upTo);
        worker.scheduleDrain();
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return log.read(after, upTo, maxBytes);
    }

    @Override
    public List<Risk> risks() {
        return log.risks();
    }

    @Override
    public Verifier verifier() {
        return log.verifier();
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException if a queued write could not be made durable
     */
    @Override
    public void close() {
        worker.close();
    }
}
