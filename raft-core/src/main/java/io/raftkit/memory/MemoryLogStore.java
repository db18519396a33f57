package io.raftkit.memory;

import io.raftkit.error.StorageException;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log in memory, for tests and first steps.
 *
 * <p>You can restart a server on the same instance: after {@link #close}, {@link #recover} finds the same incarnation
 * and all entries. When the process ends, the log and the server's identity are lost.
 *
 * <p>Writes complete in a task on {@link LogStore.Context#disk}: later than the call, as with a disk, and at a
 * reproducible time in a simulation. Only {@link #compact} limits the size of the log, so take snapshots.
 */
public final class MemoryLogStore implements LogStore {
    private final Incarnation incarnation;
    private final MemorySnapshotStore snapshots = new MemorySnapshotStore();

    /** The entry with index {@code i} is at {@code i - base.index() - 1}. */
    private final List<LogEntry> entries = new ArrayList<>();

    private LogId base = LogId.ZERO;
    private HardState hardState = HardState.INITIAL;

    /** The server that owns this log, set by the first {@link #recover}. */
    private @Nullable Context owner;

    /** Null while the store is closed. */
    private @Nullable EventLoop disk;

    /** Creates an empty log with a random incarnation. */
    public MemoryLogStore() {
        this(new Incarnation(UUID.randomUUID()));
    }

    private MemoryLogStore(Incarnation incarnation) {
        this.incarnation = incarnation;
    }

    /** Creates an empty log with a given incarnation, for reproducible simulations. */
    public static MemoryLogStore of(Incarnation incarnation) {
        return new MemoryLogStore(incarnation);
    }

    /**
     * The snapshots of a node that has this log and is given no snapshot store. They last as long as the log, so that
     * the node can restart on it after a compaction.
     */
    public MemorySnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    @Override
    public synchronized RecoveredLog recover(Context context) {
        if (disk != null) {
            throw new StorageException(context.self() + " cannot open a log in memory that is already open: close it");
        }
        if (owner != null
                && !(owner.group().equals(context.group()) && owner.self().equals(context.self()))) {
            throw new StorageException("this log belongs to " + owner.self() + " in group " + owner.group()
                    + ", not to " + context.self() + " in group " + context.group());
        }
        RecoveredLog.Scan scan = new RecoveredLog.Scan(incarnation, base);
        scan.hardState(hardState);
        entries.forEach(scan::append);
        owner = context;
        disk = context.disk();
        return scan.finish();
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the entries leave a gap, their terms decrease, or compacted entries would be
     *     truncated; then nothing is written
     */
    @Override
    public synchronized CompletionStage<Void> write(LogWrite write) {
        if (disk == null) {
            return closed();
        }
        LogId last = lastAfterTruncation(write.truncateAfter());
        for (LogEntry entry : write.entries()) {
            LogId before = last;
            require(
                    entry.index() == before.index() + 1 && entry.term() >= before.term(),
                    () -> entry.id() + " cannot follow " + before);
            last = entry.id();
        }
        if (write.truncateAfter() < lastIndex()) {
            entries.subList(position(write.truncateAfter() + 1), entries.size()).clear();
        }
        entries.addAll(write.entries());
        if (write.hardState() != null) {
            hardState = write.hardState();
        }
        return durableOn(disk);
    }

    @Override
    public synchronized CompletionStage<Void> reset(LogId lastIncluded) {
        if (disk == null) {
            return closed();
        }
        entries.clear();
        base = lastIncluded;
        return durableOn(disk);
    }

    @Override
    public synchronized List<LogEntry> read(long after, long upTo, long maxBytes) {
        if (disk == null) {
            throw new StorageException("the log in memory is closed");
        }
        List<LogEntry> found = new ArrayList<>();
        long end = Math.min(upTo, lastIndex());
        long bytes = 0;
        for (long index = after + 1; after >= base.index() && index <= end; index++) {
            LogEntry entry = entries.get(position(index));
            bytes += entry.sizeBytes();
            if (bytes > maxBytes && !found.isEmpty()) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if {@code upTo} is after the end of the log, or its term is wrong
     */
    @Override
    public synchronized void compact(LogId upTo) {
        if (disk == null) {
            throw new StorageException("the log in memory is closed");
        }
        if (upTo.index() <= base.index()) {
            return;
        }
        require(
                upTo.index() <= lastIndex() && idAt(upTo.index()).equals(upTo),
                () -> "the log ends at " + idAt(lastIndex()) + " and cannot be compacted up to " + upTo);
        entries.subList(0, position(upTo.index() + 1)).clear();
        base = upTo;
    }

    /** Closes the log and keeps its entries for the next {@link #recover}. */
    @Override
    public synchronized void close() {
        disk = null;
    }

    private LogId lastAfterTruncation(long truncateAfter) {
        require(
                truncateAfter >= base.index(),
                () -> "cannot truncate after " + truncateAfter + ": compacted up to " + base);
        return idAt(Math.min(truncateAfter, lastIndex()));
    }

    private long lastIndex() {
        return base.index() + entries.size();
    }

    private LogId idAt(long index) {
        return index == base.index() ? base : entries.get(position(index)).id();
    }

    private int position(long index) {
        return Math.toIntExact(index - base.index() - 1);
    }

    private static void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise.get());
        }
    }

    private static CompletionStage<Void> durableOn(EventLoop disk) {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        disk.execute(() -> durable.complete(null));
        return durable;
    }

    private static CompletionStage<Void> closed() {
        return CompletableFuture.failedFuture(new StorageException("the log in memory is closed"));
    }
}
