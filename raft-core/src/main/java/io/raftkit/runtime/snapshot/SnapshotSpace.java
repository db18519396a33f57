package io.raftkit.runtime.snapshot;

import io.raftkit.damage.SnapshotRoom;
import io.raftkit.model.Risk;
import io.raftkit.runtime.node.DiskPolicy;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.state.Durability;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import jakarta.inject.Inject;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Watches whether the next snapshot of a state on the heap will fit on its disk (ADR 0066). Measures after each
 * snapshot, while entries are applied on a tight disk, and while it reports a risk. Thread-safe.
 */
@NodeScope
final class SnapshotSpace {
    private static final String SUBJECT = "space for snapshots";
    private static final long MEASURE_NANOS = 1_000_000_000;

    /** The time for a log store to delete the segments behind a new snapshot. */
    private static final long COMPACTION_NANOS = 5_000_000_000L;

    /** The most that a log store adds to an entry, which it may have written as a batch of its own. */
    private static final long FRAME_BYTES = 128;

    private final SnapshotRoom.@Nullable Source store;
    private final DiskPolicy disk;
    private final NodeSettings settings;
    private final PreStartServices early;
    private final EventLoop bulk;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile long compactedAt;
    private volatile long logBytes;

    /** Whether the log may have entries that {@link #logBytes} lacks, because this process has not applied them. */
    private volatile boolean hasUncountedLog;

    /** The last measurement since the last compaction. */
    private volatile @Nullable SnapshotRoom room;

    /** Guarded by this object. */
    private boolean isAtRisk;

    @Inject
    SnapshotSpace(
            SnapshotStore store,
            Durability durability,
            NodeSettings settings,
            PreStartServices early,
            NodeLoops loops) {
        this.store = !durability.isStateOnDisk() && Verifiable.of(store) instanceof SnapshotRoom.Source source
                ? source
                : null;
        this.disk = early.diskPolicy();
        this.settings = settings;
        this.early = early;
        this.bulk = loops.bulk();
        this.compactedAt = bulk.nanoTime();
    }

    /** The free space of the log's disk, if its store reports that. */
    OptionalLong usableBytes() {
        return disk.usableBytes();
    }

    /** Whether the log's disk is known to have room for a snapshot of this size, and for more log than necessary. */
    boolean allowsLongerLog(long snapshotBytes) {
        return usableBytes().orElse(0) > snapshotBytes + ProportionalSchedule.RESERVE_BYTES;
    }

    /** Whether the log is about to take the room of the next snapshot, and these bytes of it are worth freeing. */
    boolean needsSnapshot(long freedBytes) {
        SnapshotRoom last = room;
        return last != null
                && last.isCritical()
                && freedBytes >= last.reserveBytes() / 4
                && disk.lacksRoomFor(2 * last.snapshotBytes()); // otherwise the log has another disk
    }

    /** Records how much of the log compactions can delete, and the length of the state in the last snapshot. */
    void logChanged(long deletableBytes, long bytesPerEntry, long snapshotBytes) {
        logBytes = deletableBytes + deletableBytes / bytesPerEntry * FRAME_BYTES;
        if (snapshotBytes > 0 && disk.lacksRoomFor(2 * snapshotBytes)) {
            measureLater();
        }
    }

    /** Measures at the peak: a snapshot is complete, and the log is about to be compacted. May block. */
    void written() {
        measure();
        awaitCompaction();
        hasUncountedLog = false;
    }

    /** Until the next snapshot, only a critical lack of space is a risk: the size of the log is unknown. */
    void restored() {
        hasUncountedLog = true;
        awaitCompaction();
    }

    /** Suspends the measurements, which would find segments that no longer count as deletable. */
    private void awaitCompaction() {
        compactedAt = bulk.nanoTime() + COMPACTION_NANOS;
        room = null;
        measureLater();
    }

    private void measureLater() {
        if (store != null && isScheduled.compareAndSet(false, true)) {
            bulk.schedule(MEASURE_NANOS, early.lifecycle().guard(() -> {
                isScheduled.set(false);
                if (bulk.nanoTime() - compactedAt < 0 || measure()) {
                    measureLater();
                }
            }));
        }
    }

    /** Returns whether there is a risk. It ends only with a margin, and without counting the log. */
    private synchronized boolean measure() {
        SnapshotRoom now = store == null ? null : store.room().orElse(null);
        room = now;
        if (now == null || !now.plus(-now.reserveBytes() / 4).isShort()) {
            isAtRisk = false;
            early.risks().end(SUBJECT);
        } else if (lacksSpace(now.plus(logBytes + settings.limits().sharedLogBytes()))) {
            isAtRisk = true;
            early.risks().begin(SUBJECT, Risk.Kind.OTHER, describe(now));
        }
        return isAtRisk;
    }

    private boolean lacksSpace(SnapshotRoom withoutLog) {
        return hasUncountedLog ? withoutLog.isCritical() : withoutLog.isShort();
    }

    private String describe(SnapshotRoom now) {
        long mebibytes = (now.snapshotBytes() >> 20) + 1;
        return settings + " may lack the space for its next snapshot, of about " + mebibytes + " MiB, in "
                + now.directory() + ". Without snapshots, its log fills the disk: enlarge the volume by at least "
                + (2 * mebibytes + 400) + " MiB, or make the state smaller";
    }
}
