package io.raftkit.runtime.snapshot;

import io.raftkit.model.Risk;
import io.raftkit.runtime.node.NodeSettings;
import java.util.Optional;

/**
 * Counts how often newer snapshots have restarted the transfer that this node needs to catch up. A complete transfer
 * counts too if the leader has compacted the entries after it meanwhile. Sets no timer. From any thread.
 */
final class TransferRestarts {
    private static final int RESTARTS_UNTIL_RISK = 3;

    /** Election timeouts without an offer after which this node needs no snapshot, as after its removal. */
    private static final int TIMEOUTS_WITHOUT_OFFER = 10;

    private final NodeSettings settings;

    /** The last entry of the snapshot that was last fetched; 0 if this node has caught up since. */
    private long index;

    private int restarts;

    /** Whether a leader has ever offered a snapshot. A rebuild fetches one without an offer. */
    private boolean wasOffered;

    private long offeredAt;

    TransferRestarts(NodeSettings settings) {
        this.settings = settings;
    }

    synchronized void offered(long commitIndex, long now) {
        if (hasEnded(commitIndex, now)) {
            forget();
        }
        wasOffered = true;
        offeredAt = now;
    }

    synchronized void begun(long snapshotIndex) {
        restarts += index > 0 && snapshotIndex > index ? 1 : 0;
        index = snapshotIndex;
    }

    synchronized void forget() {
        index = 0;
        restarts = 0;
    }

    private boolean hasEnded(long commitIndex, long now) {
        return !wasOffered
                || commitIndex > index
                || now - offeredAt
                        >= TIMEOUTS_WITHOUT_OFFER
                                * settings.config().electionTimeout().toNanos();
    }

    synchronized Optional<Risk> risk(long commitIndex, long now) {
        if (restarts < RESTARTS_UNTIL_RISK || hasEnded(commitIndex, now)) {
            return Optional.empty();
        }
        return Optional.of(new Risk(
                Risk.Kind.OTHER,
                settings + " does not catch up: newer snapshots have restarted its transfer " + restarts
                        + " times. Reduce the writes and pause backups until it has caught up. Or raise"
                        + " transferLogBytes and snapshotSendBytesPerSecond on the other members, and give their"
                        + " disks room for that log"));
    }
}
