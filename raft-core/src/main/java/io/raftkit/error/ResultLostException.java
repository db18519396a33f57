package io.raftkit.error;

/**
 * The command was applied, but there is no result: it could not be encoded, and the log of each node has the reason;
 * the leader lacked its state machine; or the cluster no longer keeps it for {@code Session.ask}.
 */
public final class ResultLostException extends RaftException {
    private static final long serialVersionUID = 1;

    public ResultLostException(String message) {
        super(Retry.NEVER, message, null);
    }
}
