package io.raftkit.error;

/**
 * No leader confirmed in time that it still leads, so the read could not be answered. Probably, no majority is
 * reachable. Or the state machine has not answered in time.
 */
public final class ReadTimeoutException extends RaftException {
    private static final long serialVersionUID = 1;

    private final boolean wasBegun;

    public ReadTimeoutException(String message) {
        this(message, false);
    }

    /** See {@link #wasBegun}. */
    public ReadTimeoutException(String message, boolean wasBegun) {
        super(Retry.SAFE, message, null);
        this.wasBegun = wasBegun;
    }

    /**
     * Whether the node has reported that it is still executing the query. A retry at another node may keep that node
     * busy with the same slow query.
     */
    public boolean wasBegun() {
        return wasBegun;
    }
}
