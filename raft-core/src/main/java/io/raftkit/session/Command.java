package io.raftkit.session;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NotLeaderException;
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
    final Bytes bytes;
    final CompletableFuture<Bytes> answer = new CompletableFuture<>();

    /** The command before it, if that was undecided when this one was proposed; null once it is answered. */
    @Nullable
    Command previous;

    /** The number of the attempt that is in flight; 0 if there is none. */
    long attempt;

    boolean isDecided;

    /** Whether an attempt may have had an effect although it failed. */
    boolean isUncertain;

    /** The last failure of an attempt that certainly had no effect. */
    private @Nullable RaftException harmless;

    /** The reason why the command is no longer sent; a Skip request then replaces it. */
    @Nullable
    RaftException refusal;

    Command(long sequence, Bytes bytes, @Nullable Command previous) {
        this.sequence = sequence;
        this.bytes = bytes;
        this.previous = previous;
    }

    static Command failed(RaftException failure) {
        Command failed = new Command(0, Bytes.EMPTY, null);
        failed.answer.completeExceptionally(failure);
        return failed;
    }

    boolean isInFlight() {
        return attempt != 0;
    }

    /**
     * Ends the attempt in flight, which has not decided the command.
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

    /** Withdraws the command if no attempt can have had an effect, and returns the reason for its failure. */
    Optional<RaftException> withdraw() {
        if (isDecided || isInFlight() || isUncertain) {
            return Optional.empty();
        }
        if (refusal == null) {
            refusal = harmless == null ? new NotLeaderException("it was not sent", null) : harmless;
        }
        return Optional.of(refusal);
    }

    SessionRequest request(long session, long answered) {
        return refusal == null
                ? new SessionRequest.Apply(session, sequence, answered, bytes)
                : new SessionRequest.Skip(session, sequence, answered);
    }

    /**
     * The requests that decide this command, for use by others. Those of the undecided commands before it come first,
     * because a session applies them in their order.
     */
    List<SessionRequest> handOut(long session) {
        Deque<SessionRequest> requests = new ArrayDeque<>();
        Command next = this;
        do {
            next.isUncertain = true; // the handle lets other processes send it
            requests.addFirst(next.request(session, 0));
            next = next.previous;
        } while (next != null && !next.isDecided);
        return List.copyOf(requests);
    }
}
