package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Follows the events of the state machine. If events were dropped, or are too long for a reply, it queries the state
 * and continues from the index of the answer.
 */
final class EventSubscription {
    private static final Log LOG = Log.of(EventSubscription.class);
    private static final Duration DELAY = Duration.ofMillis(200);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

    private final RaftAccess access;
    private final Bytes query;
    private final Consumer<Bytes> state;
    private final Consumer<Bytes> event;
    private final AtomicLong failures = new AtomicLong();
    private volatile CompletableFuture<?> request = new CompletableFuture<>();
    private volatile boolean isClosed;

    /**
     * Creates a subscription that is not started yet.
     *
     * @param query asks for the part of the state that the events change
     * @param state receives the answer
     * @param event receives each later event
     */
    EventSubscription(RaftAccess access, Bytes query, Consumer<Bytes> state, Consumer<Bytes> event) {
        this.access = access;
        this.query = query;
        this.state = state;
        this.event = event;
    }

    /** Begins with the events after {@code index}. */
    void follow(long index) {
        CompletableFuture<List<Published>> next = access.events(index);
        request = next;
        if (isClosed) {
            next.cancel(false);
            return;
        }
        var unused = next.whenComplete((published, failure) -> {
            if (failure == null) {
                published.forEach(each -> each.events().forEach(news -> take(event, news)));
                follow(published.get(published.size() - 1).index());
            } else if (Causes.of(failure) instanceof EventsDroppedException dropped) {
                read(Consistency.atLeast(Math.min(index, dropped.keptAfter())));
            } else if (Causes.of(failure) instanceof ResultTooLongException tooLong) {
                read(Consistency.atLeast(tooLong.index()));
            } else {
                later(failure, DELAY, () -> follow(index));
            }
        });
    }

    /** Queries the state, delivers the answer, and then follows the events after the answer's index. */
    void read(Consistency consistency) {
        read(consistency, Duration.ZERO);
    }

    /**
     * A failure that a retry does not cure, such as an answer that is too long for a client, doubles the pause: each
     * attempt may cost the server as much as a successful one.
     *
     * @param backoff the pause after the latest such failure; zero if there was none
     */
    private void read(Consistency consistency, Duration backoff) {
        if (isClosed) {
            return;
        }
        var unused = access.read(query, consistency).whenComplete((answer, failure) -> {
            if (failure == null) {
                if (!backoff.isZero()) {
                    LOG.info("can read {} again", Messages.subject(query));
                }
                take(state, answer.result());
                follow(answer.index());
            } else if (Causes.of(failure) instanceof RaftException e && e.retry() == RaftException.Retry.NEVER) {
                if (backoff.isZero() && !isClosed) {
                    LOG.warn(
                            "cannot read {}, and reports no changes until a later attempt succeeds: {}",
                            Messages.subject(query),
                            e.getMessage());
                }
                Duration doubled = backoff.isZero() ? DELAY : backoff.multipliedBy(2);
                Duration pause = doubled.compareTo(LONGEST_DELAY) < 0 ? doubled : LONGEST_DELAY;
                later(failure, pause, () -> read(consistency, pause));
            } else {
                later(failure, DELAY, () -> read(consistency, backoff));
            }
        });
    }

    private void take(Consumer<Bytes> target, Bytes news) {
        if (!isClosed) {
            tell(() -> target.accept(news));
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

    private void later(Throwable failure, Duration delay, Runnable action) {
        failures.incrementAndGet();
        if (!isClosed && !(Causes.of(failure) instanceof NodeStoppedException)) {
            access.sessions().schedule(delay, action);
        }
    }

    void close() {
        isClosed = true;
        request.cancel(false);
    }
}
