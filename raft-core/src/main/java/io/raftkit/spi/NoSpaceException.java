package io.raftkit.spi;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BlockingLog} found no space for a change, and left the log as it was before the call. {@link
 * BlockingLogStore} makes the same call again when there may be space.
 */
public final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    /** Creates an exception. The message should name the file, or say how much space is missing. */
    public NoSpaceException(String message) {
        this(message, null);
    }

    /** Creates an exception whose cause is the error of the file system. */
    public NoSpaceException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
