package io.raftkit.spi;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * A {@link SnapshotStore} that also keeps a checkpoint: the state at the node's last clean stop, from which the next
 * version of the application starts. The checkpoint is not a snapshot, and no method of {@code SnapshotStore} shows or
 * deletes it. The node, not the store, verifies the checkpoint's checksum and owner.
 *
 * <p>The shipped stores implement this; a wrapper should implement it by delegating. With any other durable store, a
 * node saves no checkpoint, unless {@code localCheckpoint} lets its server or host keep one in the data directory.
 */
public interface CheckpointStore {
    /**
     * Replaces the checkpoint, atomically and as durably as a snapshot. If {@code content} throws an exception, nothing
     * changes. The caller closes {@code content}.
     */
    void saveCheckpoint(StateMachine.Capture content) throws IOException;

    /** Reads the checkpoint; empty if there is none. */
    Optional<InputStream> openCheckpoint() throws IOException;

    /** Deletes the checkpoint, if there is one. The deletion need not be durable until the next snapshot is. */
    void deleteCheckpoint() throws IOException;

    /** Removes an unreadable checkpoint, and may keep a copy for diagnosis. By default, deletes it. */
    default void setCheckpointAside() throws IOException {
        deleteCheckpoint();
    }
}
