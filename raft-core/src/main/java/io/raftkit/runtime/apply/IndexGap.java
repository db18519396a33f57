package io.raftkit.runtime.apply;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.RaftCore;
import io.raftkit.consensus.RestoredMembers;
import io.raftkit.deployment.SkippedIndexes;
import io.raftkit.model.Configuration;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.snapshot.StateCommitter;
import io.raftkit.runtime.state.Durability;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;

/**
 * Moves each first member of a recovered or restored cluster beyond the {@link SkippedIndexes} (ADR 0072). The node
 * applies its log up to the cluster's first entry, and saves its state once under the index at the other end of the gap.
 * The core then installs that like a leader's snapshot, and does not campaign before.
 *
 * <p>Saving the state is the only step that counts. After an earlier crash, the log still ends with the first entry,
 * and the next start begins again. After a later crash, the start finishes the installation.
 */
@NodeScope
public final class IndexGap {
    private static final Log LOG = Log.of(IndexGap.class);
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int FAILURES_PER_WARNING = 60;

    private final NodeSettings settings;
    private final RaftCore core;
    private final ApplyCursor cursor;
    private final SnapshotRequests requests;
    private final StateCommitter committer;
    private final SnapshotStore store;
    private final Durability durability;
    private final Inbox inbox;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;

    /** The index of the new cluster's first entry; 0 unless this process crosses a gap. */
    private volatile long first;

    /** Used on the apply loop. */
    private long failures;

    @Inject
    IndexGap(
            NodeSettings settings,
            RaftCore core,
            ApplyCursor cursor,
            SnapshotRequests requests,
            StateCommitter committer,
            SnapshotStore store,
            Durability durability,
            Inbox inbox,
            NodeLoops loops,
            Lifecycle lifecycle) {
        this.settings = settings;
        this.core = core;
        this.cursor = cursor;
        this.requests = requests;
        this.committer = committer;
        this.store = store;
        this.durability = durability;
        this.inbox = inbox;
        this.loops = loops;
        this.lifecycle = lifecycle;
    }

    /** Crosses the gap if the log ends with the first entry of a new cluster. Call it before the core's first step. */
    public void start(RecoveredLog log) {
        Configuration members = core.status(0).configuration();
        if (log.recoveryIndex() > 0
                && log.recoveryIndex() == core.lastIndex()
                && (members.members().size() == 1 || RestoredMembers.skipIndexes(members))) {
            core.awaitSnapshot(true);
            crossIfAwaited();
        }
    }

    /** Crosses the gap if the core waits for that. On the raft loop, after each new configuration. */
    public void crossIfAwaited() {
        if (core.awaitsSnapshot() && first == 0) {
            first = core.status(0).configurationIndex();
            after(Duration.ZERO, this::save);
        }
    }

    private void save() {
        if (cursor.lastApplied() > first) {
            return; // the leader's snapshot was faster
        }
        if (cursor.lastApplied() < first || !committer.isLogDurableTo(first)) {
            after(POLL, this::save);
            return;
        }
        boolean isAlone = cursor.metadata().configuration().members().size() == 1;
        if (isAlone && !cursor.isAtGap() && mustDoWithout()) {
            return;
        }
        if (!cursor.isAtGap()) {
            SnapshotMetadata now = cursor.metadata();
            cursor.reachGap(SkippedIndexes.beyond(
                    now.lastIncluded(), now.configuration().clusterId().value()));
        }
        SnapshotMetadata beyond = cursor.metadata();
        if (durability.isStateOnDisk()) {
            committer.afterCommit(() -> awaitCommit(new Snapshot(beyond, 0, 0)));
        } else if (isAlone) {
            var _ = requests.takeSnapshot().whenComplete((taken, failure) -> {
                if (failure == null) {
                    install(taken);
                } else {
                    retry(Causes.of(failure));
                }
            });
        } else {
            loops.snapshot().execute(lifecycle.guard(() -> copyBackup(beyond)));
        }
    }

    /** Lets the only member campaign without the gap, if it can never save its state. Several members must all skip. */
    private boolean mustDoWithout() {
        String objection =
                durability.keepsWholeLog() ? "it has no durable snapshot store" : requests.objectionToReplacingLog();
        if (objection != null) {
            LOG.warn(
                    "{} uses log indexes of the former cluster again, because {}. Consumers must discard their stored"
                            + " event cursors",
                    settings,
                    objection);
            loops.raft().execute(lifecycle.guard(() -> {
                core.awaitSnapshot(false);
                inbox.offer(new Input.Tick());
            }));
        }
        return objection != null;
    }

    /** The committer itself repeats a commit that has failed. */
    private void awaitCommit(Snapshot committed) {
        if (committer.committedIndex() < committed.index()) {
            after(POLL, () -> awaitCommit(committed));
        } else {
            install(committed);
        }
    }

    /** A restored member still has the state of its backup. Unlike a capture, a copy works in each version. */
    private void copyBackup(SnapshotMetadata beyond) {
        try {
            Snapshot latest = store.latest().orElseThrow(() -> new IOException("the restored snapshot is gone"));
            if (latest.index() > first) {
                install(latest);
                return;
            }
            try (SnapshotStream source = new SnapshotStream(latest, store.open(latest));
                    SnapshotStore.Writer writer = store.begin(beyond)) {
                install(source.copyTo(writer, done -> requireRunning()));
            }
        } catch (IOException | RuntimeException e) {
            retry(e);
        }
    }

    private void install(Snapshot saved) {
        LOG.info("{} continues after entry {}, beyond the indexes of the former cluster", settings, saved.index());
        inbox.offer(new Input.SnapshotReceived(settings.self(), 0, saved));
    }

    private void requireRunning() {
        if (!lifecycle.isRunning()) {
            throw lifecycle.stopped();
        }
    }

    private void retry(Throwable cause) {
        after(RETRY, () -> {
            if (failures++ % FAILURES_PER_WARNING == 0) {
                LOG.warn(
                        "{} cannot lead until it has stored a snapshot of its state, and keeps trying: repair its"
                                + " snapshot store, or free space there",
                        settings,
                        cause);
            }
            save();
        });
    }

    private void after(Duration delay, Runnable step) {
        if (lifecycle.isRunning()) {
            loops.apply().schedule(delay.toNanos(), lifecycle.guard(step));
        }
    }
}
