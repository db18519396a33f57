package io.raftkit.session;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A command of a {@link ClientSession}. The session's lock guards all mutable fields. */
final class Command {
    final long sequence;

    /** The number that identifies a {@code PreparedCommand} in its session; 0 for other commands. */
    final long ticket;

    final CompletableFuture<Bytes> answer;

    /** Empty once the command is withdrawn. */
    Bytes bytes;

    /** The total size in bytes of all earlier commands of the session. */
    long offset;

    /**
     * The preceding command, if it was still pending when this one was proposed. Set to null when this command becomes
     * the oldest pending one.
     */
    @Nullable
    Command previous;

    /** The number of the attempt that is in flight; 0 if there is none. */
    long attempt;

    boolean isDecided;

    /** Whether the caller waits only until {@link #deadline}, a time of the link's clock. */
    boolean hasDeadline;

    long deadline;

    /** Whether the command is certain to have no effect, because a Skip request replaces it. */
    boolean isWithdrawn;

    /** Whether that Skip request was sent. */
    boolean isSkipped;

    /** Whether an attempt may have had an effect although it failed. */
    boolean isUncertain;

    /**
     * Whether the caller has stopped waiting and has no {@link Handle}, so that the command may be withdrawn (never
     * applied).
     */
    boolean isGivenUp;

    /** The last failure of an attempt that certainly had no effect. */
    private @Nullable RaftException harmless;

    /** The reason why the command is no longer sent; a Skip request then replaces it. */
    @Nullable
    RaftException refusal;

    Command(long sequence, long ticket, Bytes bytes, @Nullable Command previous, CompletableFuture<Bytes> answer) {
        this.sequence = sequence;
        this.ticket = ticket;
        this.bytes = bytes;
        this.previous = previous;
        this.answer = answer;
        this.isUncertain = ticket != 0; // other processes can send a PreparedCommand with its Handle
    }

    boolean isInFlight() {
        return attempt != 0;
    }

    /**
     * Ends the attempt in flight, after which the command's outcome is still unknown.
     *
     * @param failure null if the request is in the log, but was not applied
     */
    void attemptFailed(@Nullable Throwable failure) {
        attempt = 0;
        if (failure instanceof RaftException e
                && (e.retry() == RaftException.Retry.SAFE || e instanceof InvalidRequestException)) {
            harmless = e;
        } else if (failure != null) {
            isUncertain = true;
        }
        if (failure instanceof RaftException refused && refused.retry() == RaftException.Retry.NEVER) {
            refusal = refused;
        }
    }

    /**
     * Withdraws the command if no attempt can have had an effect, and returns the reason for its failure.
     *
     * @param isOverloaded whether the session holds commands back because the leader is overloaded
     */
    Optional<RaftException> withdraw(boolean isOverloaded) {
        if (isDecided || (!isWithdrawn && (isInFlight() || isUncertain))) {
            return Optional.empty();
        }
        isWithdrawn = true;
        if (refusal == null) {
            refusal = harmless == null ? notSent(isOverloaded) : harmless;
        }
        return Optional.of(refusal);
    }

    private static RaftException notSent(boolean isOverloaded) {
        return isOverloaded
                ? new OverloadedException("the command was not sent, because the leader is overloaded", true)
                : new NotLeaderException("the command was not sent", null);
    }

    SessionRequest request(long session, long answered) {
        return refusal == null
                ? new SessionRequest.Apply(session, sequence, answered, ticket, bytes)
                : new SessionRequest.Skip(session, sequence, answered, ticket);
    }

    /**
     * The requests for this command's {@link Handle}, by which any process can resolve its outcome. Earlier undecided
     * commands come first, because a session applies commands in order.
     */
    List<SessionRequest> handOut(long session) {
        if (ticket != 0) {
            return List.of(unordered(session, ticket, bytes));
        }
        Deque<SessionRequest> requests = new ArrayDeque<>();
        Command next = this;
        do {
            next.isUncertain = true; // the handle lets other processes send it
            requests.addFirst(next.request(session, 0));
            next = next.previous;
        } while (next != null && !next.isDecided);
        return List.copyOf(requests);
    }

    /** The request in the {@link Handle} of a {@code PreparedCommand}: it has a ticket instead of a sequence number. */
    static SessionRequest unordered(long session, long ticket, Bytes command) {
        return new SessionRequest.Apply(session, SessionRequest.UNORDERED, 0, ticket, command);
    }
}
