package io.raftkit.runtime.apply;

import io.raftkit.error.StorageException;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.SnapshotReader;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ReplicaCondition;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;

/** Replaces the state by a stored snapshot, and keeps the {@link ReplicaCondition} up to date. On the apply loop. */
@NodeScope
final class SnapshotRestorer {
    private final NodeSettings settings;
    private final ApplicationState application;
    private final ReplicatedState state;
    private final SnapshotReader snapshots;
    private final SnapshotTaker taker;
    private final ConditionTracker condition;
    private final EventReporter reporter;

    @Inject
    SnapshotRestorer(
            NodeSettings settings,
            ApplicationState application,
            ReplicatedState state,
            SnapshotReader snapshots,
            SnapshotTaker taker,
            ConditionTracker condition,
            EventReporter reporter) {
        this.settings = settings;
        this.application = application;
        this.state = state;
        this.snapshots = snapshots;
        this.taker = taker;
        this.condition = condition;
        this.reporter = reporter;
    }

    Optional<Snapshot> latest() {
        try {
            return snapshots.latest();
        } catch (IOException e) {
            throw new StorageException(settings + ": the snapshots cannot be read: " + e, e);
        }
    }

    /** Whether a snapshot is the one from which the node was to start. All later ones come from other members. */
    boolean isOwn(Snapshot snapshot) {
        return snapshot.index() <= condition.startIndex();
    }

    /** Whether the node has started without this snapshot, because it is corrupt. */
    boolean isSkipped(Snapshot snapshot) {
        return condition.now().content() == ReplicaCondition.Content.UNUSABLE && isOwn(snapshot);
    }

    /** Continues with the state on disk, if that ends where the snapshot does and needs no repair. */
    boolean resumes(Snapshot snapshot) {
        boolean repairsState =
                snapshot.sizeBytes() > 0 && application.verifier().damage().isPresent();
        return !repairsState && state.resume(snapshot.lastIncluded());
    }

    /**
     * Restores a snapshot, and passes it to {@code next}.
     *
     * @return false if a newer snapshot has replaced it in the store. That one is restored once the core knows that it
     *     is committed: the state must never contain entries that are not known to be committed
     */
    boolean restore(Snapshot snapshot, boolean isOfPeer, Consumer<Snapshot> next) {
        try (InputStream source = snapshots.open(snapshot)) {
            application.markUsed();
            condition.change(ReplicaCondition::restoring);
            state.restore(source, snapshot.metadata());
        } catch (IOException e) {
            if (latest().filter(newer -> newer.index() > snapshot.index()).isEmpty()) {
                String what = settings + ": the snapshot up to " + snapshot.lastIncluded();
                throw new StorageException(what + " cannot be restored: " + e, e);
            }
            return false;
        }
        condition.restored(snapshot.index(), isOfPeer);
        taker.restored(snapshot); // first: continuing may run a request for a snapshot
        next.accept(snapshot);
        reporter.snapshotInstalled(snapshot);
        return true;
    }
}
