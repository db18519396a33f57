package io.raftkit.runtime.replication;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.model.NodeStatus;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.apply.Applier;
import io.raftkit.runtime.apply.StateReplacer;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.state.Durability;
import jakarta.inject.Inject;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether and when another node's snapshot replaces this node's log. Runs on the raft loop.
 *
 * <pre>
 *   log       snapshots   state   order
 *   durable   in memory   heap    the offer is refused
 *   durable   in memory   disk    receive, restore and commit the state, reset the log
 *   all others                    receive, reset the log, restore the state
 * </pre>
 */
@NodeScope
public final class SnapshotInstaller {
    private static final Log LOG = Log.of(SnapshotInstaller.class);

    private final Durability durability;
    private final SnapshotReceiver receiver;
    private final Applier applier;
    private final StateReplacer replacer;
    private final Inbox inbox;
    private final NodeSettings settings;

    /** The last offer that was refused; null if none was. */
    private volatile Effect.@Nullable FetchSnapshot refused;

    /** The last index of the latest snapshot that was passed to {@link StateReplacer#restoreAheadOfLog}. */
    private volatile long restoring;

    @Inject
    SnapshotInstaller(
            Durability durability,
            SnapshotReceiver receiver,
            Applier applier,
            StateReplacer replacer,
            Inbox inbox,
            NodeSettings settings) {
        this.durability = durability;
        this.receiver = receiver;
        this.applier = applier;
        this.replacer = replacer;
        this.inbox = inbox;
        this.settings = settings;
    }

    /**
     * Fetches the snapshot that the leader offers, or refuses it. The leader repeats the offer with each heartbeat.
     *
     * @param isLogCompeting whether pending writes of the log may take the space that the store frees for the snapshot
     */
    public void onOffer(Effect.FetchSnapshot offer, NodeStatus status, boolean isLogCompeting) {
        if (isLogCompeting && receiver.freesSpace()) {
            return;
        }
        if (!durability.keepsWholeLog()) {
            receiver.onOffer(offer, status.commitIndex());
            return;
        }
        if (refusal(status) == null) {
            LOG.warn("{}", describe(offer));
        }
        refused = offer;
    }

    /** For how long this node has been unable to store the offered snapshot; for ever if it refuses snapshots. */
    public long stalledNanos() {
        return durability.keepsWholeLog() ? Long.MAX_VALUE : receiver.stalledNanos();
    }

    /** Why this node cannot catch up; null if it has refused no snapshot, or got the entries since. From any thread. */
    @Nullable
    public String refusal(NodeStatus status) {
        Effect.FetchSnapshot offer = refused;
        return offer != null && status.commitIndex() < offer.message().firstIndex() - 1 ? describe(offer) : null;
    }

    private String describe(Effect.FetchSnapshot offer) {
        return settings + " cannot catch up: the log of " + offer.from() + " begins at entry "
                + offer.message().firstIndex() + ", and " + settings + " refuses its snapshot, which would replace a"
                + " durable log and be lost at the next restart. Restart " + settings
                + " with a durable snapshot store, such as FileSnapshotStore";
    }

    /**
     * Whether the core must not see this input yet, because only the state on disk can make the snapshot durable. The
     * input returns to the inbox when the state is committed.
     */
    public boolean postpones(Input.SnapshotReceived received) {
        long index = received.snapshot().index();
        if (!durability.logOutlastsSnapshots() || applier.lastApplied() >= index) {
            return false;
        }
        if (index > restoring) { // otherwise this is a repeated offer, whose restore has already begun
            restoring = index;
            replacer.restoreAheadOfLog(received.snapshot(), applier::schedule, () -> inbox.offer(received));
        }
        return true;
    }

    /** The last applied entry, without those of a snapshot that the core does not know yet. From any thread. */
    public long lastApplied(NodeStatus ofCore) {
        long applied = applier.lastApplied();
        return restoring > ofCore.commitIndex() ? Math.min(applied, ofCore.commitIndex()) : applied;
    }
}
