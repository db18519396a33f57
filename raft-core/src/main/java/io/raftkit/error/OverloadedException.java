package io.raftkit.error;

/**
 * A request was refused, because a limit on pending requests is reached, or because the state machine, the links or the
 * disks have too much work waiting. The request had no effect. Try again when earlier requests are complete, and after
 * a pause if {@link #isBacklog} is true.
 *
 * <p>{@code docs/guides/FAILURES.md} lists the reasons for which a command is refused, and the settings that change
 * them.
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
     * Whether a prompt retry would only prolong the overload. A {@code RaftClient} does not retry a query after such a
     * refusal.
     *
     * <p>This is true if the state machine, the links or the disks have seconds of work waiting, or if sessions are
     * requested faster than the cluster opens them. It is also true if a server has run out of direct memory for an
     * answer, or a client for a request, because each failed allocation costs a full garbage collection.
     *
     * <p>A node estimates how long its backlog will take. It refuses new queries if the queued ones need more than
     * three quarters of {@code requestTimeout}, and new commands if the queued ones need more than half. For links
     * and disks, commands wait as long as they can still be answered within {@code requestTimeout}. Once one cannot,
     * the node refuses the excess at once, until the overload has ended.
     *
     * <p>Session renewals are exempt from this limit, and do not wait for the state machine.
     */
    public boolean isBacklog() {
        return isBacklog;
    }
}
