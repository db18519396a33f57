package io.raftkit.error;

/** The command was applied, but its result could not be encoded. The log of each node has the reason. */
public final class ResultLostException extends RaftException {
    private static final long serialVersionUID = 1;

    public ResultLostException(String message) {
        super(Retry.NEVER, message, null);
    }
}
