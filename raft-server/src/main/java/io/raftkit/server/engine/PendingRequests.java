package io.raftkit.server.engine;

import io.raftkit.runtime.request.CancellationScope;
import io.raftkit.server.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of requests in progress: each holds a slot, a {@link Place}. Used on the event loop.
 *
 * <p>A route may wait forever, so a slot is also released when the client disconnects. The server does not notice that
 * if the client's machine has vanished, or if reading is paused behind pipelined requests. So when all slots are taken,
 * a new request evicts one that has waited for a long time.
 *
 * <p>The future of a route is never cancelled: several requests may share it, and cancelling would skip its last
 * stage.
 */
final class PendingRequests {
    static final HttpResponse EVICTED = HttpResponse.problem(
            HttpResponse.UNAVAILABLE,
            "too many concurrent requests, and this one has waited longest: repeat a read; a write may or may not"
                    + " take effect");

    private final int limit;
    private final long evictableNanos;
    private final LongSupplier clock;

    /** The occupied slots, the oldest first. */
    private final Set<Place> taken = new LinkedHashSet<>();

    /** @param clock in nanoseconds */
    PendingRequests(int limit, Duration evictableAfter, LongSupplier clock) {
        this.limit = limit;
        this.evictableNanos = evictableAfter.toNanos();
        this.clock = clock;
    }

    /** Takes a slot, if one is free or can be evicted. {@code client} gets at most one response. */
    Optional<Place> admit(Consumer<HttpResponse> client) {
        long now = clock.getAsLong();
        Place oldest = taken.size() < limit ? null : taken.iterator().next();
        if (oldest != null && now - oldest.since < evictableNanos) {
            return Optional.empty();
        }
        Place place = new Place(client, now);
        taken.add(place);
        if (oldest != null) {
            oldest.caller.leave();
            oldest.answer(EVICTED);
        }
        return Optional.of(place);
    }

    /** The slot of one request. */
    final class Place {
        private final long since;

        /** Cancels the route's queued queries if the client disconnects or the request is evicted. */
        final CancellationScope caller = new CancellationScope();

        /** Null once released, so that a route that still waits does not retain the connection. */
        private @Nullable Consumer<HttpResponse> client;

        private Place(Consumer<HttpResponse> client, long since) {
            this.client = client;
            this.since = since;
        }

        /** Passes the response to the client, or discards it if the slot was released. */
        void answer(HttpResponse response) {
            Consumer<HttpResponse> waiting = client;
            client = null;
            taken.remove(this);
            if (waiting == null) {
                HttpRules.discard(response);
            } else {
                waiting.accept(response);
            }
        }

        /** Frees the slot without a response, and cancels the route's queued queries. Further calls do nothing. */
        void release() {
            client = null;
            if (taken.remove(this)) {
                caller.leave();
            }
        }
    }
}
