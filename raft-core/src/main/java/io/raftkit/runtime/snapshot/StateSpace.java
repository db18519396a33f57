package io.raftkit.runtime.snapshot;

import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.DiskPolicy;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.SnapshotStore;
import jakarta.inject.Inject;
import java.io.IOException;

/**
 * Divides disk space between a state on disk, its log and its snapshots. The state has priority: entries before its
 * last commit only save lagging followers a snapshot transfer, and a snapshot is useful only while the log has the
 * entries that follow it. Thread-safe.
 */
@NodeScope
public final class StateSpace {
    private static final Log LOG = Log.of(StateSpace.class);

    private final DiskPolicy disk;
    private final SnapshotStore snapshots;
    private final SnapshotSender sender;
    private final NodeSettings settings;
    private final ConditionTracker condition;

    /** Whether the user has set a snapshot policy, and so wants snapshots for their own sake. */
    private final boolean keepsSnapshots;

    /** The last entry of the latest snapshot that the user has asked for. */
    private volatile long requestedIndex;

    @Inject
    StateSpace(
            DiskPolicy disk,
            SnapshotStore snapshots,
            SnapshotSender sender,
            SnapshotSchedule schedule,
            NodeSettings settings,
            ConditionTracker condition) {
        this.condition = condition;
        this.disk = disk;
        this.snapshots = snapshots;
        this.sender = sender;
        this.settings = settings;
        this.keepsSnapshots = !schedule.equals(SnapshotSchedule.ON_REQUEST);
    }

    /**
     * The bytes of log to keep for lagging followers: as many as the state has, as far as that leaves disk space for a
     * snapshot of the state, but at least the setting {@code trailingBytes}.
     *
     * @param keptBytes the bytes of log that are kept now
     */
    long trailingBytes(long stateBytes, long keptBytes) {
        long usable = Math.min(disk.usableBytes().orElse(Long.MAX_VALUE), Long.MAX_VALUE - keptBytes);
        return Math.max(settings.config().trailingBytes(), Math.min(stateBytes, usable + keptBytes - stateBytes));
    }

    /** Keeps a snapshot that the user has asked for, until there is a newer one. */
    public void keep(Snapshot requested) {
        requestedIndex = requested.index();
    }

    /**
     * Deletes unneeded snapshots before an index up to which the state is durable and the log may be compacted. May
     * block.
     */
    void deleteSnapshotsBefore(long index) {
        if (index > 0 && !keepsSnapshots && !sender.isSnapshotWanted()) {
            try {
                // Snapshots up to this index may be the user's, so delete nothing unless a newer snapshot exists.
                long wanted = Math.max(requestedIndex, condition.startIndex());
                if (snapshots.latest().filter(latest -> latest.index() > wanted).isPresent()) {
                    snapshots.deleteBefore(index);
                }
            } catch (IOException | RuntimeException e) {
                LOG.info("{} could not delete old snapshots, and will try again: {}", settings, e.toString());
            }
        }
    }
}
