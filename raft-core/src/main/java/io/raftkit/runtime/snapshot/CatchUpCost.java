package io.raftkit.runtime.snapshot;

import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;

/**
 * Estimates up to which length the log brings a follower up to date sooner than a snapshot. Used on the apply loop.
 *
 * <p>This node measures the time of a replay when it applies the entries. It knows the time of a restore only if it has
 * restored a state of a similar size. Without that figure, it prefers the log for a short absence: a replay takes no
 * longer than the absence did, whereas a restore that rebuilds an index can take as long as building the whole state.
 */
final class CatchUpCost {
    /** A batch that took longer has met a stall, such as a paused machine, which a replay does not repeat. */
    private static final long MAX_REPLAYED_BATCH_NANOS = 5_000_000_000L;

    /** An absence counts as short up to this time of replay, which covers a restart or a rollout. */
    private static final long SHORT_ABSENCE_NANOS = 120_000_000_000L;

    /** The log of a short absence is also at most this fraction of the snapshot: a small state is restored quickly. */
    private static final double SHORT_ABSENCE_SIZE = 0.25;

    /** A measured restore predicts that of a snapshot up to this many times its size. */
    private static final int MAX_GROWTH = 2;

    private final RaftConfig config;

    /** The entries that a follower replays in an acceptable time. Counts their nanoseconds in place of their bytes. */
    private final TrailingLog replayable = new TrailingLog(ProportionalSchedule.replayLimit(0, 0));

    /** The same for the entries of a short absence. */
    private final TrailingLog recent = new TrailingLog(SHORT_ABSENCE_NANOS);

    /** The time that this process took to write its last snapshot; 0 before the first. */
    private long writeNanos;

    private long restoredBytes;
    private long restoreNanos;

    /**
     * The figures at the capture of a snapshot, for use on the snapshot loop once its size is known.
     *
     * @param replayableEntries the number of last entries that a follower replays in an acceptable time
     * @param recentEntries the number of last entries whose replay is that of a short absence
     * @param predictableBytes the size of the largest snapshot whose time to restore is known
     */
    record Estimate(long replayableEntries, long recentEntries, long bytesPerEntry, long predictableBytes) {
        /** How many entries before this snapshot are cheaper for a follower than the snapshot. */
        long entriesWorthKeeping(Snapshot taken, long maxBytes) {
            long size = taken.sizeBytes();
            long ofShortAbsence = Math.min(recentEntries, (long) (SHORT_ABSENCE_SIZE * size) / bytesPerEntry);
            long inDoubt = size > predictableBytes ? ofShortAbsence : 0;
            return Math.min(Math.max(replayableEntries, inDoubt), Math.min(maxBytes, size) / bytesPerEntry);
        }
    }

    CatchUpCost(RaftConfig config) {
        this.config = config;
    }

    /** Counts a batch of entries that ends at {@code index}, and the time that its replay would take. */
    void applied(long index, long nanos) {
        long replayNanos = Math.min(nanos, MAX_REPLAYED_BATCH_NANOS);
        replayable.applied(index, replayNanos);
        recent.applied(index, replayNanos);
    }

    void written(Snapshot snapshot, long nanos) {
        writeNanos = nanos;
        limitReplay(snapshot.sizeBytes());
    }

    void restored(Snapshot snapshot, long nanos) {
        restoredBytes = snapshot.sizeBytes();
        restoreNanos = nanos;
        replayable.continueAfter(snapshot.index());
        recent.continueAfter(snapshot.index());
        limitReplay(snapshot.sizeBytes());
    }

    Estimate at(long index, long bytesPerEntry) {
        return new Estimate(
                index - replayable.beginsAfter(), index - recent.beginsAfter(), bytesPerEntry, predictableBytes());
    }

    private long predictableBytes() {
        return MAX_GROWTH * restoredBytes;
    }

    /** Allows as long a replay as at a restart, or as a throttled transfer and a restore of the snapshot would take. */
    private void limitReplay(long snapshotBytes) {
        double sending = 1e9 * snapshotBytes / config.snapshotSendBytesPerSecond();
        boolean isPredictable = snapshotBytes > 0 && snapshotBytes <= predictableBytes();
        double restoring = isPredictable ? (double) restoreNanos * snapshotBytes / restoredBytes : 0;
        replayable.limitTo(
                Math.max((long) (sending + restoring), ProportionalSchedule.replayLimit(snapshotBytes, writeNanos)));
    }
}
