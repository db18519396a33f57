package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.session.EventDispatcher;
import io.raftkit.session.Subscription;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows a map, the leases or the grants of a session until it is closed. Nobody could be told that a {@link
 * Subscription} has failed, for instance because a map is too long for a client, so another one takes its place.
 */
final class EventSubscription {
    private static final Log LOG = Log.of(EventSubscription.class);
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final SessionLink link;
    private final EventDispatcher dispatcher;
    private final Bytes query;
    private final Subscription.Subscriber subscriber;
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable Subscription present;
    private volatile boolean isClosed;

    /** The pause after the latest failed subscription; zero if the state was read since then. */
    private volatile Duration pause = Duration.ZERO;

    /**
     * Creates a subscription that is not started yet.
     *
     * @param query asks for a part of the state
     * @param state receives the answer
     * @param event receives each later event that changes this part
     */
    EventSubscription(
            RaftAccess access, EventDispatcher dispatcher, Bytes query, Consumer<Bytes> state, Consumer<Bytes> event) {
        this.link = access.sessions();
        this.dispatcher = dispatcher;
        this.query = query;
        this.subscriber = new Subscription.Subscriber(
                () -> access.read(query, Consistency.LINEARIZABLE),
                Messages.eventPrefixes(query),
                answer -> {
                    recovered();
                    tell(() -> state.accept(answer));
                },
                news -> tell(() -> event.accept(news)),
                failures::incrementAndGet);
    }

    /** Begins with the state. */
    void read() {
        subscribe().read();
    }

    /** Begins with the events after {@code index}. */
    void follow(long index) {
        subscribe().followAfter(index);
    }

    private Subscription subscribe() {
        Subscription next = new Subscription(dispatcher, subscriber);
        present = next;
        if (isClosed) {
            next.cancel(false);
        }
        var _ = next.whenComplete((done, failure) -> failed(failure));
        return next;
    }

    /** Doubles the pause, because a failed read may cost the server as much as a successful one. */
    private void failed(Throwable failure) {
        failures.incrementAndGet();
        if (isClosed || failure instanceof NodeStoppedException) {
            return;
        }
        if (pause.isZero()) {
            LOG.warn(
                    "cannot read {}, and reports no changes until a later attempt succeeds: {}",
                    Messages.subject(query),
                    failure.getMessage());
        }
        Duration doubled = pause.isZero() ? SHORTEST_PAUSE : pause.multipliedBy(2);
        pause = doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE;
        link.schedule(pause, () -> link.executeApart(this::read));
    }

    private void recovered() {
        if (!pause.isZero()) {
            pause = Duration.ZERO;
            LOG.info("can read {} again", Messages.subject(query));
        }
    }

    /** Calls a listener. A listener that throws still gets later events. */
    static void tell(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException | Error e) {
            LOG.warn("a listener threw an exception; it still receives later events", e);
        }
    }

    /** The number of requests that have failed so far. */
    long failures() {
        return failures.get();
    }

    void close() {
        isClosed = true;
        Subscription last = present;
        if (last != null) {
            last.cancel(false);
        }
    }
}
