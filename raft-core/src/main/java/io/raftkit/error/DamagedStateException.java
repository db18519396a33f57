package io.raftkit.error;

import org.jspecify.annotations.Nullable;

/** The files of a state on disk have wrong content, or some are missing. They are left unchanged. */
public non-sealed class DamagedStateException extends StorageException {
    private static final long serialVersionUID = 1;

    public DamagedStateException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
