package io.raftkit.runtime.apply;

import io.raftkit.model.LogEntry;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.request.PendingProposals;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.runtime.session.LoggedRenewals;
import io.raftkit.runtime.session.SessionExpiry;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.snapshot.StateCommitter;
import io.raftkit.runtime.snapshot.StateHasher;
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
    private final RunChecksums checksums;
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
            RunChecksums checksums,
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
        this.checksums = checksums;
        this.hasher = hasher;
        this.committer = committer;
        this.snapshotTaker = snapshotTaker;
    }

    void afterApplying(Runnable task) {
        afterApplying = task;
    }

    void batchApplied(List<LogEntry> entries, long applyNanos) {
        reads.applied(cursor.lastApplied());
        events.deliver();
        timers.applied(cursor.lastTerm());
        renewals.applied(cursor.lastApplied());
        sessionExpiry.applied(proposals::expire);
        hasher.applied();
        long bytes = LogEntry.sizeBytes(entries);
        // Call the committer before the snapshot taker, which may ask it to commit the state.
        committer.applied(cursor.lastApplied(), bytes);
        snapshotTaker.applied(entries, bytes, applyNanos, cursor::metadata);
        afterApplying.run();
    }

    void restored(Snapshot snapshot, long lastEvent) {
        proposals.skippedTo(cursor.lastApplied());
        reads.applied(cursor.lastApplied());
        events.restored(lastEvent);
        timers.applied(cursor.lastTerm());
        checksums.restored(cursor.lastApplied());
        hasher.restored();
        renewals.applied(cursor.lastApplied());
        sessionExpiry.applied(proposals::expire);
        committer.restored(snapshot);
        afterApplying.run();
    }
}
