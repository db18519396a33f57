package io.raftkit.client;

import io.raftkit.client.Frame.Kind;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Waits for the next events without a timeout. If a server no longer has them, asks the others before it fails. */
final class EventsCall extends RetriedCall {
    private static final long FOREVER = Long.MAX_VALUE / 2;

    /** The future of the next events, with the state that its attempts share. */
    private static final class Events extends CompletableFuture<List<Published>> {
        /** The servers that no longer have the events, or were unreachable after one reported that. */
        final Set<ServerConnection> tried = new HashSet<>();

        private volatile @Nullable EventsCall present;

        void cancelCall() {
            EventsCall call = present;
            if (call != null) {
                call.server.cancel(call);
            }
        }
    }

    private final Events answer;

    private EventsCall(Calls calls, Frame request, Events answer, int attempt) {
        super(calls, request, calls.servers().nanoTime() + FOREVER, attempt);
        this.answer = answer;
        answer.present = this;
    }

    /**
     * Asks for the events after an index. Cancelling the future cancels the request at the server.
     *
     * @param whose {@link Frame#EVENTS_OF_FIRST} or {@link Frame#EVENTS_OF_ALL}
     */
    static CompletableFuture<List<Published>> follow(Calls calls, long index, String whose) {
        Events answer = new Events();
        new EventsCall(calls, new Frame(Kind.EVENTS, 0, index, whose, Bytes.EMPTY), answer, 1).send();
        var unused = answer.whenComplete((events, failure) -> {
            if (answer.isCancelled()) {
                calls.servers().schedule(Duration.ZERO, answer::cancelCall);
            }
        });
        return answer;
    }

    @Override
    RetriedCall again() {
        return new EventsCall(calls, request, answer, attempt + 1);
    }

    @Override
    boolean isCancelled() {
        return answer.isCancelled();
    }

    @Override
    void succeed(Frame reply) {
        List<Published> events = Frame.decodePublished(reply.body());
        calls.saw(events.get(events.size() - 1).index());
        answer.complete(events);
    }

    @Override
    void failed(RaftException failure) {
        boolean isDropped = failure instanceof EventsDroppedException;
        if (isDropped || !answer.tried.isEmpty()) {
            answer.tried.add(server);
        }
        if (answer.isDone()) {
            servers.release(this);
        } else if (isDropped && answer.tried.size() < servers.size()) {
            servers.release(this);
            servers.avoid(server);
            again().send();
        } else {
            super.failed(failure);
        }
    }

    @Override
    void fail(RaftException failure) {
        answer.completeExceptionally(failure);
    }
}
