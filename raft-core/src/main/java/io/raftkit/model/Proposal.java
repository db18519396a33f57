package io.raftkit.model;

/**
 * A command to append to the log.
 *
 * @param id identifies the proposal in its response
 * @param command the input of the state machine, or a request of a session
 * @param isOfSession whether it is a request of a session
 * @param checkedBy the application version of the node whose state machine has checked the command, or {@link
 *     #UNCHECKED}
 */
public record Proposal(RequestId id, Bytes command, boolean isOfSession, int checkedBy) {
    /** The {@link #checkedBy} of a command that no state machine has checked. */
    public static final int UNCHECKED = -1;

    public Proposal {
        if (checkedBy < UNCHECKED) {
            throw new IllegalArgumentException("an application version must not be negative: " + checkedBy);
        }
    }

    /** A command or a request of a session that is not checked. */
    public Proposal(RequestId id, Bytes command, boolean isOfSession) {
        this(id, command, isOfSession, UNCHECKED);
    }

    /** A command without a session that is not checked. */
    public Proposal(RequestId id, Bytes command) {
        this(id, command, false);
    }
}
