package io.raftkit.runtime.node;

import io.raftkit.consensus.Effect;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The log: all entries in the store, and the most recent ones on the heap as well. */
@NodeScope
public final class NodeLog {
    private final LogStore store;
    private final LogTail tail;

    /** The index before the first entry. */
    private volatile long baseIndex;

    private volatile LogId lastCommand;

    private CompletionStage<Void> lastWrite = CompletableFuture.completedFuture(null);

    private record Reset(LogId lastIncluded, CompletableFuture<Void> durable) {}

    /** The last reset, until a compaction is requested after it. */
    private volatile @Nullable Reset uncompactedReset;

    @Inject
    public NodeLog(LogStore store, RecoveredLog recovered, NodeSettings settings) {
        this.store = store;
        this.tail =
                new LogTail(settings.config().logTailBytes(), settings.limits().forLogTail());
        this.baseIndex = recovered.base().index();
        this.lastCommand = LastCommand.in(recovered);
    }

    /** Returns a stage that completes when the write is durable. */
    public CompletionStage<Void> write(Effect.Persist effect) {
        tail.truncateAfter(effect.truncateAfter());
        tail.append(effect.entries());
        lastCommand = LastCommand.after(lastCommand, effect.truncateAfter(), effect.entries());
        CompletionStage<Void> written =
                store.write(new LogWrite(effect.hardState(), effect.truncateAfter(), effect.entries()));
        lastWrite = written;
        return written;
    }

    /**
     * Whether all writes are durable. On the raft loop, or after it has ended. Checking the last write is enough,
     * because writes complete in order and none succeeds after a failure.
     */
    public boolean areAllWritesDurable() {
        CompletableFuture<Void> last = lastWrite.toCompletableFuture();
        return last.isDone() && !last.isCompletedExceptionally();
    }

    /** Removes all entries; the next one follows {@code lastIncluded}, the end of a snapshot. */
    public CompletionStage<Void> reset(LogId lastIncluded) {
        baseIndex = lastIncluded.index();
        lastCommand = lastIncluded;
        tail.clear();
        CompletionStage<Void> durable = store.reset(lastIncluded);
        uncompactedReset = new Reset(lastIncluded, durable.toCompletableFuture());
        return durable;
    }

    /**
     * Lets the store delete the entries that a waiting reset will remove, because the writes before that reset may need
     * their space. Asks only once, because a store may answer each request with another report of its full disk. From
     * any thread; the store is called on the {@code raft} loop.
     */
    public void compactAheadOfReset(Executor raft) {
        Reset reset = uncompactedReset;
        if (reset != null && !reset.durable().isDone()) {
            raft.execute(() -> {
                if (reset.equals(uncompactedReset)) {
                    compact(reset.lastIncluded());
                }
            });
        }
    }

    /** Removes the entries up to {@code upTo}, which a snapshot contains. */
    public void compact(LogId upTo) {
        baseIndex = upTo.index();
        uncompactedReset = null;
        store.compact(upTo);
    }

    /** Drops the entries up to {@code index} from the heap. The few that are read again come from the store. */
    public void dropFromHeap(long index) {
        tail.dropUpTo(index);
    }

    /** Entries in {@code (after, upTo]} if they are on the heap. */
    public Optional<List<LogEntry>> readFromHeap(long after, long upTo, long maxBytes) {
        return tail.read(after, upTo, maxBytes);
    }

    /** Entries in {@code (after, upTo]}, from the heap or the store. May block. */
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return readFromHeap(after, upTo, maxBytes).orElseGet(() -> store.read(after, upTo, maxBytes));
    }

    /** The last entry that may be a command. From any thread. */
    public LogId lastCommand() {
        return lastCommand;
    }

    /** The index of the first entry, or if the log is empty, of the next one. */
    public long firstIndex() {
        return baseIndex + 1;
    }

    /** Whether the entry was removed because a snapshot contains it. */
    public boolean isCompacted(long index) {
        return index <= baseIndex;
    }
}
