package io.raftkit.session;

import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.machines.EventFilter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.phrases.Causes;
import io.raftkit.spi.SessionLink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Serves many {@link Subscription}s with one request for events, and passes each event only to the subscriptions whose
 * prefix it has. No prefix may begin with a different one, so that one look-up finds them. No event is buffered here.
 *
 * <p>A request for the events after index 7 also serves a subscription at 9, which skips the events up to 9. A
 * subscription at 5, for instance one whose state arrived late, gets a second cursor, so that it holds up no other. As
 * soon as an answer for that cursor reaches index 7, the two cursors merge.
 *
 * <p>The highest cursor asks only for the prefixes of its subscriptions. The others ask for all events, because the
 * answer that lets them merge must serve the subscriptions of both.
 */
public final class EventDispatcher {
    /** An index, and the subscriptions that have all events up to it. */
    private static final class Cursor {
        final NavigableMap<Bytes, Set<Subscription>> byPrefix = new TreeMap<>();
        long index;

        /** Null while an answer is being delivered, and during the pause before a retry. */
        @Nullable
        Request request;

        Cursor(long index) {
            this.index = index;
        }

        void add(Subscription subscription) {
            for (Bytes prefix : subscription.prefixes()) {
                byPrefix.computeIfAbsent(prefix, first -> new LinkedHashSet<>()).add(subscription);
            }
        }

        void remove(Subscription subscription) {
            for (Bytes prefix : subscription.prefixes()) {
                byPrefix.computeIfPresent(
                        prefix, (same, all) -> all.remove(subscription) && all.isEmpty() ? null : all);
            }
        }

        /** All subscriptions, each with its index raised to that of this cursor, so that they can move to another. */
        List<Subscription> subscriptions() {
            List<Subscription> all =
                    byPrefix.values().stream().flatMap(Set::stream).distinct().toList();
            all.forEach(each -> each.index = Math.max(each.index, index));
            return all;
        }
    }

    /** A request for the events after the index of a cursor. */
    private static final class Request {
        final Cursor cursor;
        final long index;
        final EventFilter filter;
        final boolean isReplacement;
        final CompletableFuture<Void> unwanted = new CompletableFuture<>();

        Request(Cursor cursor, EventFilter filter, boolean isReplacement) {
            this.cursor = cursor;
            this.index = cursor.index;
            this.filter = filter;
            this.isReplacement = isReplacement;
        }

        void cancel() {
            unwanted.complete(null);
        }
    }

    /** {@code RaftAccess.events}. */
    public interface Source {
        CompletableFuture<List<Published>> events(long index, List<Bytes> prefixes);
    }

    private final SessionLink link;
    private final Source source;

    // Guarded by this object, which is never held while a request is sent or cancelled, or a subscriber is called.
    private final List<Cursor> cursors = new ArrayList<>();

    public EventDispatcher(SessionLink link, Source source) {
        this.link = link;
        this.source = source;
    }

    SessionLink link() {
        return link;
    }

    void add(Subscription subscription, long index) {
        Runnable next;
        synchronized (this) {
            if (subscription.isDone()) {
                return;
            }
            subscription.index = index;
            Cursor nearest = null;
            for (Cursor each : cursors) {
                if (each.index <= index && (nearest == null || each.index > nearest.index)) {
                    nearest = each;
                }
            }
            next = nearest == null ? open(subscription) : join(nearest, subscription);
        }
        next.run();
    }

    private Runnable open(Subscription first) {
        Cursor cursor = new Cursor(first.index);
        cursor.add(first);
        cursors.add(cursor);
        return () -> ask(cursor);
    }

    /**
     * Replaces a request that lacks a prefix. The second replacement in a row asks for all events, and so needs no
     * third: otherwise a stream of new subscriptions could cancel each request before its answer arrives.
     */
    private Runnable join(Cursor cursor, Subscription subscription) {
        cursor.add(subscription);
        Request pending = cursor.request;
        if (pending == null || subscription.prefixes().stream().allMatch(pending.filter::accepts)) {
            return () -> {};
        }
        Request wider = new Request(cursor, pending.isReplacement ? EventFilter.ALL : filterOf(cursor), true);
        cursor.request = wider;
        return () -> {
            pending.cancel();
            send(wider);
        };
    }

    void remove(Subscription subscription) {
        Request unwanted = null;
        synchronized (this) {
            for (Cursor cursor : List.copyOf(cursors)) {
                cursor.remove(subscription);
                if (cursor.byPrefix.isEmpty()) {
                    unwanted = drop(cursor);
                }
            }
        }
        if (unwanted != null) {
            unwanted.cancel();
        }
    }

    /** Forgets a cursor, and returns its pending request. */
    private @Nullable Request drop(Cursor cursor) {
        Request pending = cursor.request;
        cursor.request = null;
        cursors.remove(cursor);
        return pending;
    }

    private void ask(Cursor cursor) {
        Request request;
        synchronized (this) {
            if (!cursors.contains(cursor)) {
                return;
            }
            request = new Request(cursor, filterOf(cursor), false);
            cursor.request = request;
        }
        send(request);
    }

    private EventFilter filterOf(Cursor cursor) {
        for (Cursor other : cursors) {
            if (other != cursor && other.index >= cursor.index) {
                return EventFilter.ALL;
            }
        }
        return EventFilter.of(cursor.byPrefix.keySet());
    }

    /**
     * An answer that is ready at once goes to the thread that delivers all others. This thread may be the
     * application's, which must not run the listeners of others, and a backlog would deepen its stack with each answer.
     */
    private void send(Request request) {
        CompletableFuture<List<Published>> sent = source.events(request.index, request.filter.prefixes());
        var _ = request.unwanted.thenRun(() -> sent.cancel(false));
        AtomicBoolean isReadyAtOnce = new AtomicBoolean(true);
        var _ = sent.whenComplete((published, failure) -> {
            if (failure != null) {
                failed(request, Causes.of(failure));
            } else if (isReadyAtOnce.get()) {
                link.deliver(() -> answered(request, published));
            } else {
                answered(request, published);
            }
        });
        isReadyAtOnce.set(false);
    }

    private void answered(Request request, List<Published> published) {
        Cursor cursor = request.cursor;
        List<Request> overtaken;
        synchronized (this) {
            if (request != cursor.request) {
                return;
            }
            cursor.request = null;
            cursor.index = published.getLast().index();
            overtaken = request.filter.isAll() ? mergeInto(cursor, request.index) : List.of();
        }
        overtaken.forEach(Request::cancel);
        for (Published entry : published) {
            for (Bytes event : entry.events()) {
                receivers(cursor, entry.index(), event).forEach(each -> each.deliver(event));
            }
        }
        ask(cursor);
    }

    /** Takes over the waiting cursors that an answer for the events after {@code from} serves too. */
    private List<Request> mergeInto(Cursor cursor, long from) {
        List<Request> overtaken = new ArrayList<>();
        for (Cursor other : List.copyOf(cursors)) {
            if (other.request != null && from <= other.index && other.index <= cursor.index) {
                overtaken.add(other.request);
                other.subscriptions().forEach(cursor::add);
                drop(other);
            }
        }
        return overtaken;
    }

    private synchronized List<Subscription> receivers(Cursor cursor, long index, Bytes event) {
        Map.Entry<Bytes, Set<Subscription>> nearest = cursor.byPrefix.floorEntry(event);
        if (nearest == null || !EventFilter.startsWith(event, nearest.getKey())) {
            return List.of();
        }
        List<Subscription> receivers = new ArrayList<>(nearest.getValue());
        receivers.removeIf(each -> each.index >= index);
        return Collections.unmodifiableList(receivers);
    }

    private void failed(Request request, Throwable failure) {
        Cursor cursor = request.cursor;
        boolean isTemporary = Subscription.isTemporary(failure);
        List<Subscription> affected;
        synchronized (this) {
            if (request != cursor.request) {
                return;
            }
            cursor.request = null;
            affected = cursor.subscriptions();
            if (!isTemporary) {
                cursors.remove(cursor);
            }
        }
        if (isTemporary) {
            affected.forEach(Subscription::retrying);
            link.scheduleRetry(Subscription.RETRY_DELAY, () -> ask(cursor));
        } else if (failure instanceof EventsDroppedException dropped) {
            // Events that are kept after a lower index than was asked for are those of another cluster.
            skipGap(affected, dropped.keptAfter() > request.index ? dropped.keptAfter() : Long.MAX_VALUE);
        } else if (failure instanceof ResultTooLongException tooLong) {
            skipGap(affected, Math.max(tooLong.index(), request.index + 1));
        } else {
            affected.forEach(each -> each.completeExceptionally(failure));
        }
    }

    /** The subscriptions that need an event up to {@code end} read the state again. The others share a new cursor. */
    private void skipGap(List<Subscription> affected, long end) {
        List<Subscription> lowestFirst = new ArrayList<>(affected);
        lowestFirst.sort(Comparator.comparingLong(each -> each.index));
        for (Subscription subscription : lowestFirst) {
            if (subscription.index < end) {
                subscription.read();
            } else {
                add(subscription, subscription.index);
            }
        }
    }
}
