package io.raftkit.error;

/**
 * The command was applied, but there is no result: the result was null or could not be encoded, and each node has
 * logged why; the leader lacked the command's state machine; or the cluster no longer keeps the result for
 * {@code Session.ask}.
 */
public final class ResultLostException extends RaftException {
    private static final long serialVersionUID = 1;

    public ResultLostException(String message) {
        super(Retry.NEVER, message, null);
    }
}
