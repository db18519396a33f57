package io.raftkit.runtime.snapshot;

import io.raftkit.error.StorageException;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.runtime.state.ReplicaCondition;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import jakarta.inject.Inject;

/**
 * Decides whether this node sends a snapshot to a member that needs one. If this node's results disagreed with the
 * majority, it refuses at first, so that a member of the majority can become leader or serve the rebuild instead.
 * Thread-safe.
 */
@NodeScope
public final class SourcePreference {
    /** Election timeouts for which to refuse: longer than a leadership transfer, shorter than a rebuild's timeout. */
    private static final int WITHHOLDING_TIMEOUTS = 4;

    /** A member that has not asked for this many election timeouts has found another source. */
    private static final int SILENT_TIMEOUTS = 2;

    private final ConditionTracker condition;
    private final Peers peers;
    private final EventLoop clock;
    private final long electionTimeout;
    private long askedSince;
    private long askingEndsAt = Long.MIN_VALUE;

    @Inject
    SourcePreference(ConditionTracker condition, Peers peers, NodeSettings settings, NodeLoops loops) {
        this.condition = condition;
        this.peers = peers;
        this.clock = loops.raft();
        this.electionTimeout = settings.config().electionTimeout().toNanos();
    }

    /**
     * Records that a member needs a snapshot, which it repeats with each heartbeat, and returns whether to give one.
     */
    public synchronized boolean grantsRequest() {
        ReplicaCondition present = condition.now();
        if (!present.canSendSnapshot() || present.majority().isEmpty()) {
            return present.canSendSnapshot();
        }
        long now = clock.nanoTime();
        askedSince = now > askingEndsAt ? now : askedSince;
        askingEndsAt = now + SILENT_TIMEOUTS * electionTimeout;
        return now - askedSince >= WITHHOLDING_TIMEOUTS * electionTimeout;
    }

    /**
     * Throws {@link StorageException} if this node's state is proven to differ from the majority's, or if its results
     * disagree with a majority of which a member is reachable and can make the backup instead.
     */
    public void requireSuitableForBackup() {
        Divergence divergence = condition.now().divergence();
        if (divergence != null
                && (divergence.isOutvoted() || divergence.majority().stream().anyMatch(this::isUp))) {
            throw new StorageException(
                    "make the backup at another server: " + condition.report().orElseGet(divergence::describe));
        }
    }

    private boolean isUp(NodeId member) {
        return peers.isMember(member)
                && peers.link(member).map(Transport.Link::isConnected).orElse(true);
    }
}
