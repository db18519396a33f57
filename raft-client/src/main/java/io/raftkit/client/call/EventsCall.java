package io.raftkit.client.call;

import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.RaftException;
import io.raftkit.machines.EventFilter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Waits for the next events without a timeout. If a server no longer has them, asks the others before it fails. */
public final class EventsCall extends RetriedCall {
    private static final long FOREVER = Long.MAX_VALUE / 2;

    /** The future of the next events, with the state that its attempts share. */
    private static final class Watch {
        final CompletableFuture<List<Published>> answer;

        /** The servers that no longer have the events, or have failed after one reported that. */
        final Set<GroupAttachment> tried = new HashSet<>();

        @Nullable
        EventsDroppedException dropped;

        volatile @Nullable EventsCall present;

        Watch(CompletableFuture<List<Published>> answer) {
            this.answer = answer;
        }

        /**
         * Frees the request's slot on the server. An unsent call needs no action, because it is dropped before sending.
         */
        void cancel() {
            EventsCall call = present;
            if (call != null && call.sentTo != null) {
                call.sentTo.giveUp(call);
            }
        }
    }

    private final Watch watch;

    private EventsCall(Calls calls, Frame request, Watch watch, int attempt, @Nullable GroupAttachment target) {
        super(calls, request, calls.servers().nanoTime() + FOREVER, attempt, target);
        this.watch = watch;
        watch.present = this;
    }

    /**
     * Asks for the events after a log index. If the caller completes or cancels the future, the request is cancelled at
     * the server too.
     *
     * @param whose {@link Frame#EVENTS_OF_FIRST} or {@link Frame#EVENTS_OF_ALL}
     */
    public static CompletableFuture<List<Published>> follow(
            Calls calls, long index, String whose, List<Bytes> prefixes) {
        Watch watch = new Watch(calls.newAnswer());
        Frame request =
                new Frame(Kind.EVENTS, 0, index, whose, EventFilter.of(prefixes).encode());
        new EventsCall(calls, request, watch, 1, null).send();
        var _ = watch.answer.whenComplete((events, failure) -> {
            if (watch.present != null) {
                calls.servers().schedule(Duration.ZERO, watch::cancel);
            }
        });
        return watch.answer;
    }

    @Override
    CompletableFuture<?> answer() {
        return watch.answer;
    }

    @Override
    RetriedCall again() {
        return new EventsCall(calls, request, watch, attempt + 1, null);
    }

    @Override
    void succeed(Frame reply) {
        watch.present = null;
        calls.complete(this, watch.answer, this::decode, reply);
    }

    private List<Published> decode(Frame reply) {
        List<Published> events = Frame.decodePublished(reply.body());
        calls.saw(events.getLast().index());
        return events;
    }

    @Override
    void failed(RaftException failure) {
        if (failure instanceof EventsDroppedException dropped) {
            watch.dropped = dropped;
        }
        EventsDroppedException dropped = watch.dropped;
        if (dropped == null || watch.answer.isDone() || servers.isClosed()) {
            super.failed(failure);
            return;
        }
        watch.tried.add(target == null ? sentTo : target);
        Optional<GroupAttachment> next = servers.list().members().stream()
                .filter(each -> !watch.tried.contains(each))
                .findFirst();
        if (next.isPresent()) {
            calls.release(this);
            new EventsCall(calls, request, watch, attempt, next.get()).send();
        } else {
            calls.failed(this, dropped);
        }
    }
}
