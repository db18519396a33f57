package io.raftkit.error;

/**
 * A limit in bytes is reached, or the state machine has too much work waiting. Nothing was appended. Try again when
 * earlier requests are complete.
 */
public final class OverloadedException extends RaftException {
    private static final long serialVersionUID = 1;

    private final boolean isBacklog;

    public OverloadedException(String message) {
        this(message, false);
    }

    /** See {@link #isBacklog}. */
    public OverloadedException(String message, boolean isBacklog) {
        super(Retry.SAFE, message, null);
        this.isBacklog = isBacklog;
    }

    /** Whether the state machine has seconds of work waiting, so that a prompt retry only prolongs the overload. */
    public boolean isBacklog() {
        return isBacklog;
    }
}
