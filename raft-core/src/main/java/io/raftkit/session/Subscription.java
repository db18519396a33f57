package io.raftkit.session;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a part of the state, and then follows the events that change it. After a gap in the events, it reads the state
 * again. It ends when this future is cancelled, when a callback throws, or after a failure that no retry cures.
 */
public final class Subscription extends RequestFuture<Void> {
    static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private static final Log LOG = Log.of(Subscription.class);

    /** The part of the state that a subscription follows, and its callbacks, which are called one at a time. */
    public record Subscriber(
            Supplier<CompletableFuture<Applied>> read,
            List<Bytes> prefixes,
            Consumer<Bytes> state,
            Consumer<Bytes> event,
            Runnable retrying) {}

    private final EventDispatcher dispatcher;
    private final SessionLink link;
    private final Subscriber subscriber;

    /** The subscriber needs no event up to this index. Guarded by the dispatcher. */
    long index;

    /** Creates a subscription that {@link #read} or {@link #followAfter} starts. */
    public Subscription(EventDispatcher dispatcher, Subscriber subscriber) {
        super(dispatcher.link()::isOwnThread);
        this.dispatcher = dispatcher;
        this.link = dispatcher.link();
        this.subscriber = subscriber;
        var _ = whenComplete((done, failure) -> dispatcher.remove(this));
    }

    /** Starts the subscription of {@code RaftAccess.follow}, which has a dispatcher of its own and gets all events. */
    public static CompletableFuture<Void> follow(
            EventDispatcher dispatcher,
            Supplier<CompletableFuture<Applied>> read,
            Consumer<Bytes> state,
            Consumer<Bytes> event) {
        CompletableFuture<Void> removal = new CompletableFuture<>();
        Runnable retrying = () -> {
            if (dispatcher.link().isRemoved()) {
                removal.complete(null);
            }
        };
        Subscription subscription =
                new Subscription(dispatcher, new Subscriber(read, List.of(Bytes.EMPTY), state, event, retrying));
        var _ = removal.thenRun(() -> subscription.completeExceptionally(new InvalidRequestException(
                "this node was removed from its cluster, and gets no more events: follow at a member")));
        subscription.read();
        // A closed link runs no retry. A read fails there at once, with the reason why the node or client has stopped.
        Runnable stop = () -> {
            var _ = read.get().exceptionally(failure -> {
                subscription.completeExceptionally(Causes.of(failure));
                return null;
            });
        };
        dispatcher.link().onClose(stop);
        var _ = subscription.whenComplete((done, failure) -> {
            dispatcher.link().forget(stop);
            if (failure != null
                    && !(failure instanceof CancellationException || failure instanceof NodeStoppedException)) {
                LOG.warn("follow(..) has failed, and delivers no more events", failure);
            }
        });
        return subscription;
    }

    /** Delivers the state, and then the events after it. */
    public void read() {
        if (isDone()) {
            return;
        }
        var _ = subscriber.read.get().whenComplete(this::answered);
    }

    private void answered(Applied answer, @Nullable Throwable failure) {
        if (failure == null) {
            call(subscriber.state, answer.result());
            followAfter(answer.index());
        } else if (isTemporary(Causes.of(failure))) {
            retrying();
            link.scheduleRetry(RETRY_DELAY, () -> link.executeApart(this::read));
        } else {
            completeExceptionally(Causes.of(failure));
        }
    }

    /** Delivers the events after {@code index}, to a subscriber that knows the state at that index. */
    public void followAfter(long index) {
        dispatcher.add(this, index);
    }

    static boolean isTemporary(Throwable failure) {
        return failure instanceof RaftException e
                && e.retry() != RaftException.Retry.NEVER
                && !(e instanceof NodeStoppedException);
    }

    List<Bytes> prefixes() {
        return subscriber.prefixes;
    }

    void retrying() {
        subscriber.retrying.run();
    }

    void deliver(Bytes event) {
        call(subscriber.event, event);
    }

    private void call(Consumer<Bytes> callback, Bytes news) {
        try {
            if (!isDone()) {
                callback.accept(news);
            }
        } catch (Throwable e) { // also a checked exception from another language, which must not stop the dispatcher
            completeExceptionally(e);
        }
    }
}
