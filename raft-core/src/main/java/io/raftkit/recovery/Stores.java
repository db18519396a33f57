package io.raftkit.recovery;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * The log and the snapshots of a stopped node, to move them to other stores. {@code RaftServer.storesIn} has those of a
 * data directory.
 *
 * <pre>{@code
 * Stores database = Stores.of(() -> MyLog.open(url), () -> new MySnapshots(url));
 * RaftServer.storesIn(directory).moveTo(database, GroupId.DEFAULT, NodeId.of("n1"));
 * }</pre>
 */
public final class Stores {
    final Supplier<? extends LogStore> log;
    final Supplier<? extends SnapshotStore> snapshots;

    private Stores(Supplier<? extends LogStore> log, Supplier<? extends SnapshotStore> snapshots) {
        this.log = log;
        this.snapshots = snapshots;
    }

    /** Each call of a supplier returns an unused store on the same data: a copy is verified by opening it again. */
    public static Stores of(Supplier<? extends LogStore> log, Supplier<? extends SnapshotStore> snapshots) {
        return new Stores(log, snapshots);
    }

    /** These stores with another log. A {@link #moveTo} between them and the result leaves the snapshots in place. */
    public Stores withLog(Supplier<? extends LogStore> other) {
        return new Stores(other, snapshots);
    }

    /**
     * These stores with another snapshot store. A {@link #moveTo} between them and the result leaves the log in place.
     */
    public Stores withSnapshots(Supplier<? extends SnapshotStore> other) {
        return new Stores(log, other);
    }

    /**
     * Moves entries, term, vote, incarnation and snapshots, so that the node continues on {@code target} as the same
     * member. A state on disk stays in its place. The copy is compared with the original, which is then marked as
     * moved, so that no node starts on it, but not deleted. At no time can a node start on both logs.
     *
     * <p>After a failure or a crash, repeat the call. Repeating a finished move changes nothing.
     *
     * @param target empty stores, or those that an earlier move of this node has left
     * @throws StorageException if the node runs, this log is empty or blocked by another move, the target has other
     *     data, the copy differs, or a store fails
     */
    public void moveTo(Stores target, GroupId group, NodeId node) {
        try {
            new StoreMove(this, target, group, node).run();
        } catch (IOException e) {
            throw new StorageException(node + ": the snapshots cannot be moved. Fix the cause, and repeat: " + e, e);
        }
    }
}
