package io.raftkit.runtime;

import io.raftkit.consensus.RaftCore;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.apply.IndexGap;
import io.raftkit.runtime.health.ServiceProbe;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.replication.Replicator;
import io.raftkit.runtime.request.PendingProposals;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.session.SessionExpiry;
import io.raftkit.runtime.snapshot.SnapshotSender;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.timer.LeaderTimers;
import io.raftkit.runtime.upgrade.VersionCheck;
import jakarta.inject.Inject;
import java.util.Objects;

/** Tells the parts of a node about a new role, term, leader or configuration, in order. On the raft loop. */
@NodeScope
final class Transitions {
    private final RaftCore core;
    private final PublishedStatus status;
    private final Peers peers;
    private final Replicator replicator;
    private final SnapshotSender snapshotSender;
    private final PendingProposals proposals;
    private final PendingReads reads;
    private final ServiceProbe probe;
    private final ConditionTracker condition;
    private final SessionExpiry sessionExpiry;
    private final EventReporter reporter;
    private final LeaderTimers timers;
    private final VersionCheck versionCheck;

    private final IndexGap indexGap;
    private NodeStatus lastChange;

    @Inject
    Transitions(
            RaftCore core,
            PublishedStatus status,
            Peers peers,
            Replicator replicator,
            SnapshotSender snapshotSender,
            PendingProposals proposals,
            PendingReads reads,
            ServiceProbe probe,
            ConditionTracker condition,
            SessionExpiry sessionExpiry,
            EventReporter reporter,
            LeaderTimers timers,
            VersionCheck versionCheck,
            IndexGap indexGap) {
        this.core = core;
        this.status = status;
        this.peers = peers;
        this.replicator = replicator;
        this.snapshotSender = snapshotSender;
        this.proposals = proposals;
        this.reads = reads;
        this.probe = probe;
        this.condition = condition;
        this.sessionExpiry = sessionExpiry;
        this.reporter = reporter;
        this.timers = timers;
        this.versionCheck = versionCheck;
        this.indexGap = indexGap;
        this.lastChange = status.ofLastTurn();
    }

    void roleChanged() {
        NodeStatus changed = status.withLastApplied(core.status(0));
        if (!changed.isLeader()) {
            replicator.stop();
            snapshotSender.stopOffering();
        }
        boolean isSameLeader =
                changed.term() == lastChange.term() && Objects.equals(changed.leader(), lastChange.leader());
        if (!isSameLeader) {
            proposals.leaderChanged(changed.leader());
            reads.leaderChanged(changed.leader());
        }
        if (!isSameLeader && changed.leader() != null) {
            probe.send();
            if (!changed.isLeader()) {
                condition.deniedTo(null);
            }
        }
        lastChange = changed;
        sessionExpiry.roleChanged(changed);
        reporter.roleChanged(changed);
        timers.roleChanged(changed);
    }

    void reconfigured(Configuration configuration) {
        peers.reconfigured(configuration);
        reporter.reconfigured(configuration, core.knowsItsRemoval());
        versionCheck.check(configuration);
        indexGap.crossIfAwaited();
    }

    /** The status when role, term or leader last changed. */
    NodeStatus lastChange() {
        return lastChange;
    }
}
