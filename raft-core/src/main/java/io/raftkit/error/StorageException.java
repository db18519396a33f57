package io.raftkit.error;

import org.jspecify.annotations.Nullable;

/**
 * The log or snapshot store has failed, is corrupt, or belongs to another server or cluster. A failed write stops the
 * node.
 */
public sealed class StorageException extends RaftException permits DamagedLogException, DamagedStateException {
    private static final long serialVersionUID = 1;

    public StorageException(String message) {
        this(message, null);
    }

    public StorageException(String message, @Nullable Throwable cause) {
        super(Retry.NEVER, message, cause);
    }
}
