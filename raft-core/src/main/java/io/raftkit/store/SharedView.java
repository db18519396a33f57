package io.raftkit.store;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The open log of one group in a {@link SharedStore}: it has its own {@link WriteQueue} and {@link LogOverlay}, but
 * shares the store's disk task.
 */
final class SharedView implements LogStore, RiskSource, Verifiable {
    final GroupId group;
    final WriteQueue queue;
    final GuardedLog log;

    /**
     * This group's writes in the batch that {@link SharedCommit} is committing. Guarded by the store's {@code lock}.
     */
    final WriteBatch batch = new WriteBatch();

    /** The free space that was last reported to this replica; used by {@link SharedReports}. */
    long reportedUsable = -1;

    private final SharedStore store;
    private final Verifier verifier;

    SharedView(SharedStore store, GroupId group, BlockingLog replica, DeferredCallbacks callbacks) {
        this.store = store;
        this.verifier = store.verifierOf(this);
        this.group = group;
        this.queue = new WriteQueue(callbacks);
        this.log = new GuardedLog(replica, queue);
    }

    @Override
    public RecoveredLog recover(Context context) {
        queue.beginOpen();
        try {
            RecoveredLog recovered = log.recover(context);
            queue.opened(context);
            store.recovered(this);
            return recovered;
        } catch (IOException | RuntimeException e) {
            close();
            throw e instanceof StorageException refused
                    ? refused
                    : new StorageException("the log of group " + group + " cannot be opened: " + e, e);
        }
    }

    @Override
    public Verifier verifier() {
        return verifier;
    }

    /** The listener of the node; only after {@link #recover}. */
    DiskListener listener() {
        return queue.context().listener();
    }

    @Override
    public CompletionStage<Void> write(LogWrite write) {
        CompletionStage<Void> durable = queue.write(write);
        store.offer(this);
        return durable;
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        CompletionStage<Void> durable = queue.reset(lastIncluded);
        store.offer(this);
        return durable;
    }

    @Override
    public void compact(LogId upTo) {
        queue.compact(upTo);
        store.offer(this);
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return log.read(after, upTo, maxBytes);
    }

    @Override
    public List<Risk> risks() {
        return Stream.concat(store.risks().stream(), log.risks().stream()).toList();
    }

    @Override
    public void close() {
        store.close(this);
    }
}
