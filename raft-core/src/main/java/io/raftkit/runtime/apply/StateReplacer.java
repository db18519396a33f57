package io.raftkit.runtime.apply;

import io.raftkit.error.StorageException;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.snapshot.Checkpoint;
import io.raftkit.runtime.snapshot.RestoreRetry;
import io.raftkit.runtime.snapshot.StateCommitter;
import io.raftkit.runtime.state.ConditionTracker;
import jakarta.inject.Inject;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a snapshot or the {@link Checkpoint} replaces the state, and lets the {@link SnapshotRestorer}
 * restore it on the apply loop.
 *
 * <p>The parameter {@code resume} schedules the {@link Applier}, which continues with the log after a restore.
 */
@NodeScope
public final class StateReplacer {
    private final NodeSettings settings;
    private final NodeLog log;
    private final ApplyCursor cursor;
    private final SnapshotRestorer restorer;
    private final SnapshotRequests snapshots;
    private final RestoreRetry retry;
    private final Checkpoint checkpoint;
    private final ConditionTracker condition;
    private final StateCommitter committer;
    private final ApplyNotifier notifier;
    private final Lifecycle lifecycle;
    private final NodeLoops loops;

    private boolean hasTriedCheckpoint;

    @Inject
    StateReplacer(
            NodeSettings settings,
            NodeLog log,
            ApplyCursor cursor,
            SnapshotRestorer restorer,
            SnapshotRequests snapshots,
            RestoreRetry retry,
            Checkpoint checkpoint,
            ConditionTracker condition,
            StateCommitter committer,
            ApplyNotifier notifier,
            Lifecycle lifecycle,
            NodeLoops loops) {
        this.settings = settings;
        this.log = log;
        this.cursor = cursor;
        this.restorer = restorer;
        this.snapshots = snapshots;
        this.retry = retry;
        this.checkpoint = checkpoint;
        this.condition = condition;
        this.committer = committer;
        this.notifier = notifier;
        this.lifecycle = lifecycle;
        this.loops = loops;
    }

    /** Replaces the state by the snapshot's on the apply loop, unless the state has already reached its index. */
    public void install(Snapshot snapshot, Runnable resume) {
        cursor.commitTo(snapshot.index());
        loops.apply().execute(lifecycle.guard(() -> retry.run(() -> restore(snapshot, resume))));
    }

    /**
     * Restores a received snapshot that the core does not know yet. When {@code done} runs, a state on disk has made
     * the restored state durable. The leader offers only snapshots of committed entries.
     */
    public void restoreAheadOfLog(Snapshot snapshot, Runnable resume, Runnable done) {
        loops.apply()
                .execute(lifecycle.guard(() -> retry.run(() -> {
                    restore(snapshot, resume);
                    if (cursor.lastApplied() >= snapshot.index()) {
                        done.run();
                    }
                })));
    }

    /**
     * Restores another member's snapshot, unless the state is newer already. Passes false to {@code done} only if
     * another snapshot has replaced this one in the store.
     */
    public void rebuild(Snapshot snapshot, Runnable resume, Consumer<Boolean> done) {
        retry.run(() -> done.accept(snapshot.index() < cursor.lastApplied() || replaceState(snapshot, true, resume)));
    }

    /** Whether this node has the entries of a snapshot durably, and knows that they are committed. */
    public boolean isInLog(Snapshot snapshot) {
        return snapshot.index() <= cursor.commitIndex() && committer.isLogDurableTo(snapshot.index());
    }

    /**
     * The highest index among the last applied entry, the snapshot or state that the node started from, and its latest
     * stored snapshot.
     */
    public long newestOwnIndex() {
        return Math.max(
                Math.max(cursor.lastApplied(), condition.startIndex()),
                restorer.latest().map(Snapshot::index).orElse(0L));
    }

    /** The latest snapshot in the store. */
    public Optional<Snapshot> stored() {
        return restorer.latest();
    }

    /** Restores the {@link Checkpoint} instead of the node's {@code own} snapshot, if any. Returns whether it did. */
    boolean tryRestoreCheckpoint(@Nullable Snapshot own, Runnable resume) {
        if (cursor.lastApplied() > 0
                || hasTriedCheckpoint
                || checkpoint.usableIndex() <= (own == null ? 0 : own.index())) {
            return false;
        }
        hasTriedCheckpoint = true;
        return restorer.restoreCheckpoint(own, saved -> continueAfter(saved, checkpoint.lastEvent(), resume));
    }

    /**
     * Replaces the state of a contradicted replay by the checkpoint of the same entry, and returns whether that was
     * readable. A snapshot follows, because the log before it would contradict each later replay too.
     */
    boolean replaceByCheckpoint(Runnable resume) {
        boolean isReplaced =
                restorer.replaceByCheckpoint(saved -> continueAfter(saved, checkpoint.lastEvent(), resume));
        if (isReplaced) {
            var _ = snapshots.takeSnapshot();
        }
        return isReplaced;
    }

    /** Restores the received snapshot that has replaced the next entry in the log. */
    void restoreCompacted(Runnable resume) {
        if (!log.isCompacted(cursor.lastApplied() + 1)) {
            throw new StorageException(
                    settings + ": entry " + (cursor.lastApplied() + 1) + " is committed but not in the log store");
        }
        restoreLatest(resume);
    }

    void restoreLatest(Runnable resume) {
        retry.run(() -> {
            if (condition.now().isRestoring()
                    || log.isCompacted(cursor.lastApplied() + 1)) { // a retry may come too late
                restorer.latest()
                        .filter(snapshot -> snapshot.index() <= cursor.commitIndex())
                        .ifPresent(snapshot -> restore(snapshot, resume));
            }
        });
    }

    private void restore(Snapshot snapshot, Runnable resume) {
        if (snapshot.index() <= cursor.lastApplied()) {
            return;
        }
        if (restorer.isSkipped(snapshot)) {
            return;
        }
        boolean isCommitted = cursor.isAtGap() && committer.committedIndex() == snapshot.index();
        if (isCommitted || (cursor.lastApplied() == 0 && restorer.resumes(snapshot))) {
            continueAfter(snapshot, snapshot.index(), resume);
        } else if (!restorer.isOwn(snapshot) || !tryRestoreCheckpoint(snapshot, resume)) {
            replaceState(snapshot, !restorer.isOwn(snapshot), resume);
        }
    }

    private boolean replaceState(Snapshot snapshot, boolean isOfPeer, Runnable resume) {
        boolean isReplaced =
                restorer.restore(snapshot, isOfPeer, restored -> continueAfter(restored, restored.index(), resume));
        resume.run();
        return isReplaced;
    }

    private void continueAfter(Snapshot snapshot, long lastEvent, Runnable resume) {
        cursor.skipTo(snapshot);
        notifier.restored(snapshot, lastEvent);
        resume.run();
    }
}
