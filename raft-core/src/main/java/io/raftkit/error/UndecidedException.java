package io.raftkit.error;

import io.raftkit.model.Bytes;
import java.util.function.Supplier;

/**
 * The outcome of a session's command was not known at its deadline. Ask for it again with the {@link #handle}, in this
 * process or after a restart: the command is still applied once at most.
 */
public final class UndecidedException extends RaftException {
    private static final long serialVersionUID = 1;

    private final transient Supplier<Bytes> handle;

    public UndecidedException(String message, Bytes handle) {
        this(message, () -> handle);
    }

    /** {@code handle} is called when the handle is needed: it can be long, and most callers do not ask for it. */
    public UndecidedException(String message, Supplier<Bytes> handle) {
        super(Retry.AFTER_CHECKING, message, null);
        this.handle = handle;
    }

    /**
     * The handle for {@code Session.ask}. You can store it. It contains the command, and the earlier commands of its
     * session whose outcome is unknown as well.
     */
    public Bytes handle() {
        return handle.get();
    }
}
