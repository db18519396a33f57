package io.raftkit.error;

/**
 * A limit in bytes is reached, or the state machine, the links or the disks have too much work waiting. Nothing was
 * appended. Try again when earlier requests are complete.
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

    /**
     * Whether the state machine, the links or the disks have seconds of work waiting, so that a prompt retry only
     * prolongs the overload.
     *
     * <p>A node estimates how long its backlog will take. It refuses new queries if the queued ones need more than
     * three quarters of {@code requestTimeout}, and new commands if the queued ones need more than half. For links
     * and disks, commands wait as long as they can still be answered within {@code requestTimeout}. Once one cannot,
     * the node refuses the excess at once, until the overload has ended.
     *
     * <p>Session renewals are exempt from this limit, but they also wait behind the backlog. If they are delayed for
     * more than half the session timeout, even by a single slow query, the session's owner can lose its locks.
     */
    public boolean isBacklog() {
        return isBacklog;
    }
}
