package io.raftkit.runtime.apply;

import io.raftkit.model.LogEntry;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.divergence.ReplicaComparison;
import io.raftkit.runtime.evidence.Statement;
import io.raftkit.runtime.evidence.Statements;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.request.PendingProposals;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.runtime.session.LoggedRenewals;
import io.raftkit.runtime.session.SessionExpiry;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.snapshot.StateCommitter;
import io.raftkit.runtime.snapshot.StateHasher;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.timer.LeaderTimers;
import jakarta.inject.Inject;
import java.util.List;

/** Tells the parts of a node that the state has advanced, in order. On the apply loop. */
@NodeScope
final class ApplyNotifier {
    private final ApplyCursor cursor;
    private final PendingProposals proposals;
    private final PendingReads reads;
    private final EventFeed events;
    private final LeaderTimers timers;
    private final LoggedRenewals renewals;
    private final SessionExpiry sessionExpiry;
    private final ReplayCheck replay;
    private final ReplicaComparison comparison;
    private final ConditionTracker condition;
    private final StateHasher hasher;
    private final StateCommitter committer;
    private final SnapshotTaker snapshotTaker;

    private volatile Runnable afterApplying = () -> {};

    @Inject
    ApplyNotifier(
            ApplyCursor cursor,
            PendingProposals proposals,
            PendingReads reads,
            EventFeed events,
            LeaderTimers timers,
            LoggedRenewals renewals,
            SessionExpiry sessionExpiry,
            ReplayCheck replay,
            ReplicaComparison comparison,
            ConditionTracker condition,
            StateHasher hasher,
            StateCommitter committer,
            SnapshotTaker snapshotTaker) {
        this.cursor = cursor;
        this.proposals = proposals;
        this.reads = reads;
        this.events = events;
        this.timers = timers;
        this.renewals = renewals;
        this.sessionExpiry = sessionExpiry;
        this.replay = replay;
        this.comparison = comparison;
        this.condition = condition;
        this.hasher = hasher;
        this.committer = committer;
        this.snapshotTaker = snapshotTaker;
    }

    void afterApplying(Runnable task) {
        afterApplying = task;
    }

    void batchApplied(List<LogEntry> entries, long applyNanos) {
        Statement statement = Statements.in(entries.getLast());
        comparison.stated(statement);
        replay.applied(entries.getLast(), statement);
        serve();
        renewals.applied(cursor.lastApplied());
        sessionExpiry.applied(proposals::expire);
        long bytes = LogEntry.sizeBytes(entries);
        // Call the committer first, because the comparison and the snapshot taker may ask it to commit the state.
        committer.applied(cursor.lastApplied(), bytes);
        comparison.applied(statement);
        snapshotTaker.applied(entries, bytes, applyNanos, cursor::metadata);
        afterApplying.run();
    }

    void restored(Snapshot snapshot, long lastEvent) {
        proposals.skippedTo(cursor.lastApplied());
        hasher.restored();
        events.restored(lastEvent);
        comparison.restored();
        committer.restored(snapshot);
        replay.restored();
        serve();
        renewals.applied(cursor.lastApplied());
        sessionExpiry.applied(proposals::expire);
        afterApplying.run();
    }

    /** Continues what has waited for the {@link ReplayCheck}. */
    void replayConfirmed() {
        serve();
        committer.resume();
        snapshotTaker.resume();
    }

    private void serve() {
        if (condition.isConfirmed()) {
            reads.applied(cursor.lastApplied());
        }
        events.deliver();
        if (condition.isConfirmed()) {
            timers.applied(cursor.lastTerm());
        }
    }
}
