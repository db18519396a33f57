package io.raftkit.host.watch;

import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.phrases.Log;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Notices that the shared log hangs: groups wait for it, and none of their writes completes. A log that is only slow,
 * or that lets one group wait for its turn, does not count as hung. Counts heartbeat rounds instead of time, so that a
 * process pause is not mistaken for a hang.
 */
final class DiskWatch {
    private static final Log LOG = Log.of(DiskWatch.class);

    /** Election timeouts until the log counts as hung: as many as a standalone leader waits for its disk. */
    private static final int MAX_TIMEOUTS = 3;

    private final NodeId self;
    private final long maxRounds;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean hasWritten;
    private volatile boolean isHung;
    private long stalledRounds;

    DiskWatch(NodeId self, RaftConfig config) {
        this.self = self;
        this.maxRounds = config.electionTimeout().multipliedBy(MAX_TIMEOUTS).dividedBy(config.heartbeatInterval());
    }

    /** Changes the number of groups that wait for a write. May be called from any thread. */
    void waiting(int change) {
        waiting.addAndGet(change);
    }

    /** Records that a write has completed. Called on any thread. */
    void written() {
        hasWritten = true;
    }

    /** May be called from any thread. */
    boolean isHung() {
        return isHung;
    }

    /** Returns whether the log has just become hung. Call once per heartbeat interval, on the raft loop. */
    boolean beginsToHang() {
        stalledRounds = hasWritten || waiting.get() == 0 ? 0 : stalledRounds + 1;
        hasWritten = false;
        boolean wasHung = isHung;
        isHung = stalledRounds >= maxRounds;
        if (isHung && !wasHung) {
            LOG.error(
                    "host {} has completed no write to its log for {} election timeouts: the disk hangs or is full. Its"
                            + " groups hand over their leadership",
                    self,
                    MAX_TIMEOUTS);
        } else if (wasHung && !isHung) {
            LOG.info("host {} no longer waits for its log: the disk has stopped hanging", self);
        }
        return isHung && !wasHung;
    }
}
