package io.raftkit.runtime.apply;

import io.raftkit.error.StateMachineException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.Checkpoint;
import io.raftkit.runtime.snapshot.SnapshotReader;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ReplicaCondition;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the state by a stored snapshot, and keeps the {@link ReplicaCondition} up to date. On the apply loop. */
@NodeScope
final class SnapshotRestorer {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRestorer.class);

    private final NodeSettings settings;
    private final ApplicationState application;
    private final ReplicatedState state;
    private final SnapshotReader snapshots;
    private final SnapshotTaker taker;
    private final Checkpoint checkpoint;
    private final ConditionTracker condition;
    private final Lifecycle lifecycle;
    private final NodeLog log;
    private final EventReporter reporter;

    @Inject
    SnapshotRestorer(
            NodeSettings settings,
            ApplicationState application,
            ReplicatedState state,
            SnapshotReader snapshots,
            SnapshotTaker taker,
            Checkpoint checkpoint,
            ConditionTracker condition,
            Lifecycle lifecycle,
            NodeLog log,
            EventReporter reporter) {
        this.settings = settings;
        this.application = application;
        this.state = state;
        this.snapshots = snapshots;
        this.taker = taker;
        this.checkpoint = checkpoint;
        this.condition = condition;
        this.lifecycle = lifecycle;
        this.log = log;
        this.reporter = reporter;
    }

    Optional<Snapshot> latest() {
        try {
            return snapshots.latest();
        } catch (IOException e) {
            throw new StorageException(settings + ": the snapshots cannot be read: " + e, e);
        }
    }

    /**
     * Whether a snapshot to restore ends no later than the node's starting point. Later ones come from other members.
     */
    boolean isOwn(Snapshot snapshot) {
        return snapshot.index() <= condition.startIndex();
    }

    /** Whether the node has started without this snapshot, because it is corrupt. */
    boolean isSkipped(Snapshot snapshot) {
        return condition.now().content() == ReplicaCondition.Content.UNUSABLE && isOwn(snapshot);
    }

    /**
     * Keeps the state on disk instead of restoring the snapshot, if the state ends where the snapshot does and needs no
     * repair. Returns whether the state was kept.
     */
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
        checkpoint.supersededUpTo(isOfPeer ? Long.MAX_VALUE : snapshot.index());
        condition.restored(snapshot.index(), isOfPeer);
        // Update the SnapshotTaker before calling next, which may run a pending request for a snapshot.
        taker.restored(snapshot);
        next.accept(snapshot);
        reporter.snapshotInstalled(snapshot);
        return true;
    }

    /**
     * Restores the {@link Checkpoint}, the state saved at a clean stop, before any entry is applied. Returns empty if
     * it is unreadable: the state is then as before.
     */
    Optional<Snapshot> restoreCheckpoint(boolean needsTrial) {
        Optional<Snapshot> verified = checkpoint.verify();
        if (verified.isEmpty()) {
            return verified;
        }
        Snapshot saved = verified.get();
        Bytes initial = null;
        try (InputStream source = snapshots.read(checkpoint.open(saved), saved.sizeBytes())) {
            initial = state.restoredIndex() > 0 ? null : state.captureInitial();
            application.markUsed();
            condition.change(ReplicaCondition::restoring);
            Optional<StateMachineException> refusal = needsTrial ? tryCommandsUpTo(saved.index()) : Optional.empty();
            refusal.ifPresent(lifecycle::fail);
            requireRunning();
            state.restore(source, saved.metadata());
        } catch (IOException | RuntimeException e) {
            requireRunning();
            LOG.warn("{} cannot restore the checkpoint of the previous version, and starts without it", settings, e);
            if (condition.now().isRestoring()) {
                undoRestore(initial);
            }
            return Optional.empty();
        }
        condition.restored(saved.index(), false);
        reporter.info(
                LOG, "{} starts from the checkpoint of the previous version, at entry {}", settings, saved.index());
        return verified;
    }

    /**
     * Applies the commands as a test, because only {@code apply} shows whether this version can decode them. Restoring
     * the checkpoint then overwrites the resulting state. Returns the first failure, if any.
     */
    private Optional<StateMachineException> tryCommandsUpTo(long last) {
        Consumer<LogEntry> trial = state.trial(settings.levels().application());
        long index = state.restoredIndex();
        while (index < last && lifecycle.isRunning()) {
            List<LogEntry> batch = log.read(index, last, settings.config().maxBatchBytes());
            if (batch.isEmpty()) {
                throw new StorageException(settings + ": entry " + (index + 1) + " is not in the log store");
            }
            for (LogEntry entry : batch) {
                try {
                    trial.accept(entry);
                } catch (RuntimeException e) {
                    return Optional.of(new StateMachineException(
                            settings
                                    + ": the state machine threw an exception at entry " + entry.id() + ": "
                                    + e.getMessage()
                                    + ". The previous version can still be started."
                                    + " To remove its commands from the log, take a snapshot with that version",
                            e));
                }
            }
            index += batch.size();
        }
        return Optional.empty();
    }

    /** Returns to the state before a failed restore. If that works, the checkpoint is kept for a corrected build. */
    private void undoRestore(@Nullable Bytes initial) {
        try {
            if (initial != null) {
                state.restoreInitial(initial);
            } else {
                Snapshot own = latest().filter(found -> found.index() == taker.lastIndex())
                        .orElseThrow();
                try (InputStream source = snapshots.open(own)) {
                    state.restore(source, own.metadata());
                }
            }
            condition.restored(taker.lastIndex(), false);
        } catch (IOException | RuntimeException e) {
            requireRunning();
            checkpoint.setAside(e);
            throw new StorageException(
                    settings + " can restore neither its checkpoint nor the state before it: " + e
                            + ". Nothing is lost: start it again, and it replays its log",
                    e);
        }
    }

    /** Throws if the node has stopped, so that an interrupted restore is not blamed on the checkpoint. */
    private void requireRunning() {
        if (!lifecycle.isRunning()) {
            throw lifecycle.stopped();
        }
    }
}
