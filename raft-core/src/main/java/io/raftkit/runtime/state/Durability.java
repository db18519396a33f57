package io.raftkit.runtime.state;

import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.util.Optional;

/**
 * Which of a node's stores outlast its process, and what follows from that. The rule: a node never drops durable
 * entries behind a snapshot that is not durable.
 */
public record Durability(boolean isLogDurable, boolean areSnapshotsDurable, boolean isStateOnDisk) {
    /** Asks the stores, which need not be open. */
    public static Durability of(LogStore log, SnapshotStore snapshots, boolean isStateOnDisk) {
        return new Durability(log.isDurable(), snapshots.isDurable(), isStateOnDisk);
    }

    /** Whether the log outlasts the snapshots, so that they cannot replace its entries. */
    public boolean logOutlastsSnapshots() {
        return isLogDurable && !areSnapshotsDurable;
    }

    /** Whether the log is the only durable copy of the state: the node neither compacts it nor installs snapshots. */
    public boolean keepsWholeLog() {
        return logOutlastsSnapshots() && !isStateOnDisk;
    }

    /** A warning if only some stores are durable, worded to follow the node's name; otherwise empty. */
    public Optional<String> warning() {
        if (keepsWholeLog()) {
            return Optional.of("has a durable log but no durable snapshot store, so it keeps its whole log, which grows"
                    + " without limit, and installs no snapshot of another node: give it a FileSnapshotStore");
        }
        if (logOutlastsSnapshots()) {
            return Optional.of("has its state on disk but no durable snapshot store, so a state that it sends or"
                    + " receives must fit in memory: give it a FileSnapshotStore");
        }
        if (!isLogDurable && (areSnapshotsDurable || isStateOnDisk)) {
            return Optional.of("has " + (isStateOnDisk ? "its state on disk" : "durable snapshots")
                    + " but no durable log, so it counts as a member that has lost its data once its process ends:"
                    + " give it a MapDbLogStore");
        }
        return Optional.empty();
    }
}
