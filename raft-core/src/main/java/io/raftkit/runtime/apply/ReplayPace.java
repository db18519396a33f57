package io.raftkit.runtime.apply;

import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.Thresholds;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import jakarta.inject.Inject;

/**
 * Measures how fast a state machine that is behind gains on the commit index, and decides whether the remaining replay
 * takes too long (ADR 0043). Used on the apply loop.
 *
 * <p>Commands keep arriving during a restore, as they do during a replay. So at any load, a snapshot gains time only if
 * the entries that it skips take longer to apply than the snapshot takes to restore. At 80 % load:
 *
 * <pre>
 *   backlog   restore   caught up by replay   by snapshot
 *   88 s      1 s       after 440 s           after 5 s
 *   88 s      100 s     after 440 s           after 500 s, and 80 s of backlog do not justify another
 * </pre>
 */
@NodeScope
public final class ReplayPace {
    /** The time of one measurement. A node that reaches an earlier commit index within this time is not behind. */
    private static final long WINDOW_NANOS = 3_000_000_000L;

    /** One measurement does not decide: it may contain a stall, or the arrival of the missed entries. */
    private static final int WINDOWS_TO_DECIDE = 3;

    /** A replay of this length is acceptable. A restart may take as long for the node's own log. */
    private static final long ACCEPTABLE_NANOS = 30_000_000_000L;

    /** The same while the time of a restore is unknown: it can take as long as building the whole state. */
    private static final long ACCEPTABLE_IN_DOUBT_NANOS = 120_000_000_000L;

    /** A load that leaves almost no gain counts as a passing peak: it multiplies the backlog by at most this. */
    private static final int MAX_STRETCH = 5;

    /** A measured restore stays valid until the node's snapshots have grown by this factor. */
    private static final int MAX_GROWTH = 2;

    private final SnapshotTaker taker;
    private final int divisor;

    private volatile Runnable onTooSlow = () -> {};

    // The running measurement: its start, both indexes then, and the time spent in the state machine since.
    private long begunAt;
    private long appliedBefore;
    private long committedBefore;
    private long busyNanos;

    private long behindSince;

    /** Rises with each measurement that finds the replay too long, and falls with each other one. */
    private int slowWindows;

    private long restoredBytes;
    private long restoreNanos;

    @Inject
    ReplayPace(SnapshotTaker taker, Thresholds thresholds) {
        this.taker = taker;
        this.divisor = thresholds.divisor();
    }

    /** Sets the task that runs after each measurement while the replay takes too long. */
    public void onTooSlow(Runnable task) {
        onTooSlow = task;
    }

    /** Counts a batch that has taken {@code nanos}, and ends at the entry {@code applied}. */
    void applied(long applied, long committed, long nanos, long now) {
        busyNanos += nanos;
        if (applied >= committedBefore) {
            slowWindows = 0;
            behindSince = now;
        } else if (now - begunAt >= WINDOW_NANOS / divisor) {
            int vote = takesTooLong(committed - applied, applied - appliedBefore, now) ? 1 : -1;
            slowWindows = Math.max(0, Math.min(slowWindows + vote, WINDOWS_TO_DECIDE));
            if (slowWindows == WINDOWS_TO_DECIDE) {
                onTooSlow.run();
            }
        } else {
            return;
        }
        begunAt = now;
        appliedBefore = applied;
        committedBefore = committed;
        busyNanos = 0;
    }

    /** Judges the measurement that ends now, in which {@code done} entries were applied. */
    private boolean takesTooLong(long backlog, long done, long now) {
        double window = (double) (now - begunAt);
        long gained = committedBefore - appliedBefore - backlog;
        double atThisPace = gained > 0 ? window * backlog / gained : Double.POSITIVE_INFINITY;
        double afterPeak = Math.max(MAX_STRETCH * window * backlog / done, (double) behindNanos(now));
        double remaining = Math.min(atThisPace, afterPeak) * divisor;
        if (restoredBytes == 0 || taker.lastBytes() > MAX_GROWTH * restoredBytes) {
            return remaining > ACCEPTABLE_IN_DOUBT_NANOS;
        }
        // Only this node's own work counts: the groups of a host share their loop during restores too.
        return remaining > ACCEPTABLE_NANOS && (double) busyNanos * backlog / done > restoreNanos;
    }

    /** Whether the recent measurements have found the remaining replay acceptable. */
    public boolean isAcceptable() {
        return slowWindows == 0;
    }

    /** For how long the node has been behind. */
    public long behindNanos(long now) {
        return now - behindSince;
    }

    /** Starts again after a snapshot that has taken {@code nanos} to restore, or to fetch and restore. */
    public void restored(Snapshot snapshot, long nanos) {
        restoredBytes = snapshot.sizeBytes();
        restoreNanos = nanos;
        committedBefore = 0;
        slowWindows = 0;
    }
}
