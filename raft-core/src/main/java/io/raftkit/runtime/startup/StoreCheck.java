package io.raftkit.runtime.startup;

import io.raftkit.damage.SnapshotHeaders;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.session.StatePosition;
import io.raftkit.runtime.state.Durability;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Claims the open stores of a node, and describes them to {@link StoreAssessment}. */
public final class StoreCheck {

    private static final Log LOG = Log.of(StoreCheck.class);

    private final GroupId group;
    private final NodeId self;
    private final StoreDescription.State state;

    public StoreCheck(GroupId group, NodeId self, StoreDescription.State state) {
        this.group = group;
        this.self = self;
        this.state = state;
    }

    /**
     * The last entry that the state contains, which the log store must be told when it is opened; 0 if there is none.
     *
     * @throws StorageException if the state belongs to another node or group
     */
    public long stateIndex() {
        StatePosition position = state.position();
        if (position == null) {
            return 0;
        }
        Optional<String> otherOwner = StoreOwnership.otherOwner(position, group, self);
        if (otherOwner.isPresent()) {
            throw new StorageException(otherOwner.get());
        }
        return position.asSnapshot().index();
    }

    /**
     * Claims the snapshot store, and assesses the three stores.
     *
     * @throws StorageException if another node owns the snapshots, or they cannot be read
     */
    public StoreAssessment claimAndAssess(LogStore store, RecoveredLog log, SnapshotStore snapshots) {
        try {
            snapshots.claim(group, self);
            snapshots.recordIncarnation(log.incarnation());
            StoreDescription.Timestamps timestamps = index -> store.read(index - 1, index, 1).stream()
                    .mapToLong(LogEntry::timestamp)
                    .findFirst();
            return StoreAssessment.of(new StoreDescription(
                    new StoreDescription.Log(group, self, log, timestamps),
                    new ClaimedSnapshots(self, snapshots, log, Durability.of(store, snapshots, state.isOnDisk())),
                    state));
        } catch (IOException e) {
            throw new StorageException(self + ": the snapshots cannot be read: " + e.getMessage(), e);
        }
    }

    private record ClaimedSnapshots(NodeId self, SnapshotStore store, RecoveredLog log, Durability durability)
            implements StoreDescription.Snapshots {

        @Override
        public @Nullable Snapshot latest() throws IOException {
            return store.latest().orElse(null);
        }

        @Override
        public List<Snapshot> list() throws IOException {
            return store.list();
        }

        @Override
        public Incarnation incarnationOf(Snapshot snapshot) throws IOException {
            return store.incarnationOf(snapshot);
        }

        @Override
        public @Nullable Snapshot newestIntact(Snapshot latest) throws IOException {
            Snapshot candidate = latest;
            while (candidate != null && candidate.index() >= log.base().index() && isDamaged(candidate)) {
                candidate = latest(); // the store no longer lists the corrupt snapshot
            }
            return candidate;
        }

        /**
         * Reads the whole snapshot to find corruption before the restore. A state machine that has restored part of a
         * snapshot could not be emptied again.
         */
        private boolean isDamaged(Snapshot snapshot) throws IOException {
            if (Verifiable.of(store).equals(Verifier.NONE)) {
                return false;
            }
            try (InputStream content = store.open(snapshot)) {
                content.transferTo(OutputStream.nullOutputStream());
                return false;
            } catch (IOException e) {
                if (store.list().contains(snapshot)) {
                    throw e;
                }
                return true;
            }
        }

        @Override
        public Optional<String> damage() {
            return Verifiable.of(store).damage();
        }

        @Override
        public List<SnapshotHeaders.Header> headers() throws IOException {
            return SnapshotHeaders.of(store);
        }

        @Override
        public boolean needsOwnerCheck() {
            return false;
        }

        /**
         * Ignores a non-durable snapshot that is ahead of a durable log. An earlier node in this process may have left
         * it.
         */
        @Override
        public boolean isIgnored(Snapshot latest) {
            boolean isAhead = latest.index() >= log.base().index() && !log.contains(latest.lastIncluded());
            if (isAhead && durability.logOutlastsSnapshots()) {
                LOG.warn(
                        "{} ignores the snapshot up to {}, which is not durable and would replace its log",
                        self,
                        latest.lastIncluded());
                return true;
            }
            return false;
        }

        @Override
        public Bytes note() throws IOException {
            return store.note();
        }
    }
}
