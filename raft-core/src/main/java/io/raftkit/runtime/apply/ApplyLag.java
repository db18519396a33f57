package io.raftkit.runtime.apply;

import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import jakarta.inject.Inject;

/**
 * Detects that the state machine is far behind the log, because it restores a snapshot or applies a backlog. Raft lets
 * such a node lead, but it could answer no client for minutes. Used on the raft loop.
 *
 * <p>Entries that a node commits as leader do not count: if they come faster than it can apply them, another leader
 * would do no better.
 */
@NodeScope
public final class ApplyLag {
    /** A node is behind if a committed entry has waited for this many election timeouts. */
    private static final int MAX_LAG_TIMEOUTS = 2;

    private final long electionTimeout;

    /** A committed entry, and the time since which it is known to be waiting. */
    private long awaitedIndex;

    private long awaitedSince;
    private boolean isBehind;
    private boolean isLeader;

    @Inject
    ApplyLag(NodeSettings settings) {
        this.electionTimeout = settings.config().electionTimeout().toNanos();
    }

    /** Records the status after a step, and returns whether the state machine is far behind. */
    public boolean update(NodeStatus status, long now) {
        boolean isLate = now - awaitedSince > MAX_LAG_TIMEOUTS * electionTimeout;
        if (status.lastApplied() < awaitedIndex) {
            isBehind |= isLate;
        } else if (isLeader) {
            isBehind = false;
        } else {
            isBehind &= isLate && status.lastApplied() < status.commitIndex();
            awaitedIndex = status.commitIndex();
            awaitedSince = now;
        }
        if (status.isLeader() && !isLeader) {
            awaitedIndex = status.commitIndex();
        }
        isLeader = status.isLeader();
        return isBehind;
    }
}
