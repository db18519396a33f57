package io.raftkit.recovery;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.startup.LogMark;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Moves the stores of a node. Each step is durable before the next begins:
 *
 * <pre>
 *                                      source     target
 *   1  mark the target                 in use     Copying
 *   2  copy, open again, and compare   in use     Copying
 *   3  mark the source as unusable     Moved      Copying    both marks name this move
 *   4  give the target term and vote   Moved      in use
 * </pre>
 *
 * <p>If the move is interrupted before step 3, a retry starts from step 1, because the node may have run meanwhile.
 */
final class StoreMove {
    private static final Log LOG = Log.of(StoreMove.class);
    private static final int BATCH_BYTES = 1 << 20;

    private final Stores from;
    private final Stores to;
    private final GroupId group;
    private final NodeId self;
    private final SnapshotCopy snapshots;

    /** An open log store with its recovered content, which includes its {@link LogMark}, if it has one. */
    private final class OpenLog implements AutoCloseable {
        final LogStore store;
        final OfflineLog offline;
        final RecoveredLog found;

        OpenLog(Stores of) {
            store = of.log.get();
            offline = new OfflineLog(store);
            try {
                found = offline.recover(group, self, 0);
            } catch (RuntimeException | Error e) {
                offline.close();
                throw e;
            }
        }

        boolean isBarred() {
            return LogMark.of(found) instanceof LogMark.Moved || LogMark.of(found) instanceof LogMark.Copying;
        }

        void write(HardState state) {
            offline.write(state);
        }

        List<LogEntry> read(long after, long upTo) {
            List<LogEntry> entries = store.read(after, upTo, BATCH_BYTES);
            require(!entries.isEmpty(), "a log does not return its entry " + (after + 1));
            return entries;
        }

        @Override
        public void close() {
            offline.close();
        }
    }

    StoreMove(Stores from, Stores to, GroupId group, NodeId self) {
        this.from = from;
        this.to = to;
        this.group = group;
        this.self = self;
        this.snapshots = new SnapshotCopy(from, to, group, self);
    }

    void run() throws IOException {
        LogMark.Moved bar;
        try (OpenLog source = new OpenLog(from)) {
            if (from.log.equals(to.log)) {
                snapshots.run(contentOf(source));
                snapshots.barSource();
                return;
            }
            bar = LogMark.of(source.found) instanceof LogMark.Moved earlier ? earlier : copyAndBar(source);
        }
        requireStored(from, bar.encode());
        release(bar).ifPresent(state -> requireStored(to, state));
        snapshots.barSource();
        LOG.info("{}/{}: the log is moved and verified, and no node can start on the old copy", group, self);
    }

    private RecoveredLog contentOf(OpenLog source) {
        RecoveredLog log = LogMark.usable(source.found, self);
        require(log.lastIndex() > 0, "the source log is empty: name the stores that the node has used");
        return log;
    }

    private LogMark.Moved copyAndBar(OpenLog source) throws IOException {
        RecoveredLog log = contentOf(source);
        LogMark.Copying mark =
                new LogMark.Copying(UUID.randomUUID(), log.hardState().votedFor());
        try (OpenLog target = new OpenLog(to)) {
            require(target.store.isDurable() || !source.store.isDurable(), "the target log is not durable");
            require(target.isBarred() || target.found.isEmpty(), "the target log has data: name an empty store");
            target.write(mark.encode());
            copyEntries(source, target);
        }
        snapshots.run(log);
        try (OpenLog copy = new OpenLog(to)) {
            requireEqual(mark.encode(), copy.found.hardState(), "term and vote");
            compare(source, copy);
        }
        LogMark.Moved bar = new LogMark.Moved(
                mark.move(), log.incarnation(), log.hardState().term());
        source.write(bar.encode());
        return bar;
    }

    private static void copyEntries(OpenLog source, OpenLog target) {
        LogId base = source.found.base();
        if (!base.equals(target.found.base())) {
            target.offline.await(target.store.reset(base));
        } else if (target.found.lastIndex() > base.index()) {
            target.offline.await(target.store.write(new LogWrite(null, base.index(), List.of())));
        }
        long copied = base.index();
        while (copied < source.found.lastIndex()) {
            List<LogEntry> entries = source.read(copied, source.found.lastIndex());
            target.offline.await(target.store.write(LogWrite.append(entries)));
            copied += entries.size();
        }
    }

    private void compare(OpenLog source, OpenLog copy) {
        RecoveredLog log = source.found;
        requireEqual(log.base(), copy.found.base(), "the beginning of the log");
        requireEqual(log.last(), copy.found.last(), "the end of the log");
        long compared = log.base().index();
        while (compared < log.lastIndex()) {
            List<LogEntry> originals = source.read(compared, log.lastIndex());
            Iterator<LogEntry> original = originals.iterator();
            for (LogEntry entry : copy.read(compared, compared + originals.size())) {
                compared++;
                requireEqual(original.next().record(), entry.record(), "entry " + compared);
            }
        }
    }

    /** Makes the target usable (step 4). Returns the term and vote written; empty if the move was already complete. */
    private Optional<HardState> release(LogMark.Moved bar) {
        try (OpenLog target = new OpenLog(to)) {
            if (LogMark.of(target.found) instanceof LogMark.Copying mark
                    && mark.move().equals(bar.move())) {
                HardState state = new HardState(bar.term(), mark.vote());
                boolean isOriginal = target.found.incarnation().equals(bar.incarnation());
                HardState stored = isOriginal ? state : new LogMark.Inherited(bar.incarnation(), state).encode();
                target.write(stored);
                return Optional.of(stored);
            }
            require(
                    !target.isBarred()
                            && LogMark.usable(target.found, self).incarnation().equals(bar.incarnation()),
                    "the source log was moved to another store than this target: move it from there");
            return Optional.empty();
        }
    }

    private void requireStored(Stores stores, HardState state) {
        try (OpenLog log = new OpenLog(stores)) {
            requireEqual(state, log.found.hardState(), "term and vote");
        }
    }

    private void requireEqual(Object written, Object read, String what) {
        if (!written.equals(read)) {
            throw refusal(self, "a store has not kept " + what + ": test it with LogStoreContract");
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw refusal(self, otherwise);
        }
    }

    static StorageException refusal(NodeId self, String reason) {
        return new StorageException("the stores of " + self + " cannot be moved, because " + reason);
    }
}
