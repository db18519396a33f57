package io.raftkit;

import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.session.SessionRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A command of a {@link Session}. The session's lock guards all mutable fields. */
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
    @Nullable
    RaftException harmless;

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
