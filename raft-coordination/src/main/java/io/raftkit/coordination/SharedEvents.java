package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.phrases.Causes;
import io.raftkit.spi.SessionLink;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets all {@link EventSubscription}s of a {@link Coordination} wait for one request for events, so that the process
 * receives each event once.
 *
 * <p>Each subscription keeps its own index, and no event is buffered here. A request for the events after index 7 also
 * serves a subscription at 9, which gets only the part of the answer after 9. A subscription at 5, for instance one
 * whose state arrived late, sends a second request, and joins the first one when it has caught up.
 */
final class SharedEvents implements RaftAccess {
    /** A call of {@link #events} that has no answer yet. */
    private record Waiter(long index, CompletableFuture<List<Published>> answer) {}

    /** A request to the node or client. Its waiters are at its index or later, in the order of their arrival. */
    private static final class Request {
        final long index;
        final CompletableFuture<List<Published>> sent;
        final Set<Waiter> waiters = new LinkedHashSet<>();

        Request(Waiter first, CompletableFuture<List<Published>> sent) {
            this.index = first.index;
            this.sent = sent;
            waiters.add(first);
        }
    }

    private final RaftAccess access;

    // Guarded by this object, like the waiters of each request. It is never held while a future is completed.
    private final List<Request> pending = new ArrayList<>();

    /** The highest index with which a request was sent. */
    private long head;

    SharedEvents(RaftAccess access) {
        this.access = access;
    }

    @Override
    public CompletableFuture<List<Published>> events(long index) {
        Waiter waiter = new Waiter(index, new CompletableFuture<>());
        var unused = waiter.answer.whenComplete((published, failure) -> {
            if (failure != null) {
                leave(waiter);
            }
        });
        ask(waiter);
        return waiter.answer;
    }

    private void ask(Waiter waiter) {
        if (!join(waiter)) {
            Failures.passOn(waiter.answer, () -> send(waiter));
        }
        if (waiter.answer.isCancelled()) { // perhaps by another thread, which has not found it in a request
            leave(waiter);
        }
    }

    /** Joins a pending request if one fits. A waiter that is up to date never waits for one that is catching up. */
    private synchronized boolean join(Waiter waiter) {
        long lowest = waiter.index >= head ? head : 0;
        for (Request request : pending) {
            if (lowest <= request.index && request.index <= waiter.index) {
                request.waiters.add(waiter);
                return true;
            }
        }
        head = Math.max(head, waiter.index);
        return false;
    }

    /**
     * Others may join only after the callback is attached. An answer that is ready at once is handled on this thread,
     * which may be the application's, and must not run the listeners of others.
     */
    private void send(Waiter first) {
        Request request = new Request(first, access.events(first.index));
        var unused = request.sent.whenComplete((published, failure) -> {
            for (Waiter waiter : end(request)) {
                if (failure == null) {
                    deliver(waiter, published);
                } else if (waiter.index > request.index && isPast(waiter, Causes.of(failure))) {
                    ask(waiter);
                } else {
                    waiter.answer.completeExceptionally(failure);
                }
            }
        });
        synchronized (this) {
            if (!request.sent.isDone()) {
                pending.add(request);
            }
        }
    }

    private synchronized List<Waiter> end(Request request) {
        pending.remove(request);
        return List.copyOf(request.waiters);
    }

    private void deliver(Waiter waiter, List<Published> published) {
        int known = 0;
        while (known < published.size() && published.get(known).index() <= waiter.index) {
            known++;
        }
        if (known == published.size()) {
            ask(waiter);
        } else {
            waiter.answer.complete(published.subList(known, published.size()));
        }
    }

    /** Whether a failure concerns only events that the waiter has not asked for. */
    private static boolean isPast(Waiter waiter, Throwable failure) {
        return (failure instanceof EventsDroppedException dropped && dropped.keptAfter() <= waiter.index)
                || (failure instanceof ResultTooLongException tooLong && tooLong.index() <= waiter.index);
    }

    /** Cancels the waiter's request, unless others wait for it. */
    private void leave(Waiter waiter) {
        Request unwanted = remove(waiter);
        if (unwanted != null) {
            unwanted.sent.cancel(false);
        }
    }

    /** Removes a waiter, and returns its request if that has no waiter left. */
    private synchronized @Nullable Request remove(Waiter waiter) {
        for (Request request : pending) {
            if (request.waiters.remove(waiter) && request.waiters.isEmpty()) {
                pending.remove(request);
                return request;
            }
        }
        return null;
    }

    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return access.read(query, consistency);
    }

    @Override
    public SessionLink sessions() {
        return access.sessions();
    }
}
