package io.raftkit.storage.mapdb.shared;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.BlockingLog;
import io.raftkit.storage.mapdb.format.Batch;
import io.raftkit.storage.mapdb.format.BatchBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A replica as the log of its node: collects its changes into one {@link Section} of the next batch. */
final class ReplicaLog implements BlockingLog {
    private final SharedSegmentLog log;
    private final Replica replica;

    /** The changes since the last batch; null if there are none. */
    private @Nullable BatchBuilder next;

    /** The length in bytes of the section that will hold the changes in {@link #next}. */
    private long length;

    ReplicaLog(SharedSegmentLog log, Replica replica) {
        this.log = log;
        this.replica = replica;
    }

    Replica replica() {
        return replica;
    }

    @Override
    public RecoveredLog recover(GroupId group, NodeId self) {
        GroupId own = replica.state().group();
        if (!group.equals(own) || !self.equals(log.host())) {
            throw new StorageException("this is the replica of group " + own + " on host " + log.host()
                    + ", not that of group " + group + " on " + self);
        }
        return replica.summary();
    }

    @Override
    public void hardState(HardState state) throws IOException {
        BatchBuilder changes = changes();
        resize(changes, state, changes.isReset(), changes.entryBytes());
        changes.hardState(state);
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        BatchBuilder changes = changes();
        long bytes = LogEntry.sizeBytes(entries);
        resize(changes, changes.hardState(), changes.isReset(), changes.entryBytes() + bytes);
        changes.append(entries, bytes);
    }

    @Override
    public void truncateAfter(long index) throws IOException {
        BatchBuilder changes = changes();
        resize(changes, changes.hardState(), changes.isReset(), changes.entryBytes());
        if (index >= changes.after().index()) {
            changes.truncateAfter(index);
        } else {
            LogId base = replica.state().base();
            changes.truncateAfter(
                    index == base.index() ? base : replica.entry(index).id());
        }
    }

    @Override
    public void reset(LogId lastIncluded) throws IOException {
        BatchBuilder changes = changes();
        resize(changes, changes.hardState(), true, 0);
        changes.reset(lastIncluded);
    }

    private BatchBuilder changes() {
        return next == null ? new BatchBuilder(replica.last(), replica.hardState()) : next;
    }

    /** Reserves space in the next batch for this replica's {@link Section}, at the size it will have after a change. */
    private void resize(BatchBuilder changes, HardState hardState, boolean isReset, long entryBytes)
            throws IOException {
        boolean hasState = isReset || log.isUnsaved(replica);
        long needed =
                SectionFormat.headerBytes(hardState, hasState ? replica.state().group() : null) + entryBytes;
        log.grow(needed - length, entryBytes > changes.entryBytes());
        length = needed;
        if (next == null) {
            next = changes;
            log.include(this);
        }
    }

    /** Returns the collected changes as a {@link Section}, and clears them. */
    Section takeSection() {
        BatchBuilder changes = Objects.requireNonNull(next);
        Batch change = changes.build();
        change.check();
        next = null;
        length = 0;
        Section.State state = log.isUnsaved(replica) ? replica.state() : null;
        if (change.reset()) {
            state = new Section.State(replica.state().group(), replica.state().incarnation(), change.after());
        }
        return new Section(replica.number(), Section.Kind.WRITE, change, state);
    }

    @Override
    public void compact(LogId upTo) {
        log.compact(replica, upTo);
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return replica.read(after, upTo, maxBytes);
    }

    @Override
    public boolean allowsConcurrentReads() {
        return true;
    }

    @Override
    public void sync() throws IOException {
        log.sync();
    }

    @Override
    public void close() {
        // The replica has no resources of its own.
    }
}
