package io.raftkit.error;

import org.jspecify.annotations.Nullable;

/** An operation failed. The subclass gives the reason; {@link #retry} tells whether to try again. */
public abstract sealed class RaftException extends RuntimeException
        permits ConfigurationConflictException,
                DiskFullException,
                EventsDroppedException,
                InvalidRequestException,
                NodeStoppedException,
                NotLeaderException,
                OutcomeUnknownException,
                OverloadedException,
                ProposalLostException,
                ReadTimeoutException,
                ResultLostException,
                ResultTooLongException,
                SessionExpiredException,
                StateMachineException,
                StorageException,
                TransportException,
                UndecidedException,
                UnreachableException {
    private static final long serialVersionUID = 1;

    /** Whether to try a failed operation again. */
    public enum Retry {
        /** It has had no effect and never will. Try again, now or later, here or at another server. */
        SAFE,
        /** It may have had an effect or may still have one. Check first, or make the command idempotent. */
        AFTER_CHECKING,
        /** It will fail again until the cause is removed. */
        NEVER
    }

    private final Retry retry;

    RaftException(Retry retry, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.retry = retry;
    }

    /** Whether to try the operation again. */
    public Retry retry() {
        return retry;
    }
}
