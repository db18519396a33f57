package io.raftkit.error;

/**
 * The server no longer has all the events that were asked for, because they are too old or a snapshot has replaced its
 * state. Or the index is beyond the cluster's log, and so comes from another cluster. Read the state and follow the
 * events from there.
 */
public final class EventsDroppedException extends RaftException {
    private static final long serialVersionUID = 1;

    private final long keptAfter;

    /**
     * @param asked the index after which events were asked for
     * @param keptAfter the index after which the server has all events; less than {@code asked} if the cluster has not
     *     committed that entry
     */
    public EventsDroppedException(long asked, long keptAfter) {
        super(Retry.NEVER, reason(asked, keptAfter) + ". Read the state, and follow the events from there", null);
        this.keptAfter = keptAfter;
    }

    private static String reason(long asked, long keptAfter) {
        return asked > keptAfter
                ? "entry " + asked + " is of another cluster: this one has committed entries only up to " + keptAfter
                : "the events after entry " + asked + " are no longer complete: this server has those after entry "
                        + keptAfter;
    }

    /** The index after which the server has all events. */
    public long keptAfter() {
        return keptAfter;
    }
}
