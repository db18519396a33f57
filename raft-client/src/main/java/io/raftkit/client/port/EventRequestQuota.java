package io.raftkit.client.port;

import io.raftkit.error.OverloadedException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the pending event requests of a server, and shares the limit among its clients. At the limit, the client with
 * the most requests loses its oldest one to a client with fewer. Thread-safe.
 */
@SuppressWarnings({"CollectionUndefinedEquality", "UndefinedEquals"}) // futures are compared by identity
public final class EventRequestQuota {
    /** Lower than the node's own limit, which leaves slots for callers in the node's process. */
    public static final int SLOTS = 8_000;

    // Guarded by this object.
    private final Map<Object, Set<CompletableFuture<?>>> pending = new HashMap<>();
    private int total;

    /** Takes a slot until the request completes; returns false if there is none for this client. */
    boolean take(Object client, CompletableFuture<?> request) {
        CompletableFuture<?> evicted = null;
        synchronized (this) {
            if (total >= SLOTS) {
                Object most = Collections.max(pending.keySet(), Comparator.comparingInt(each -> of(each).size()));
                if (of(most).size() <= of(client).size() + 1) {
                    return false;
                }
                evicted = of(most).iterator().next();
                release(most, evicted);
            }
            total++;
            pending.computeIfAbsent(client, first -> new LinkedHashSet<>()).add(request);
        }
        if (evicted != null) { // outside the lock, because the callbacks take the node's lock
            evicted.completeExceptionally(
                    new OverloadedException("too many pending event requests: evicted for another client"));
        }
        var _ = request.whenComplete((events, failure) -> release(client, request));
        return true;
    }

    private Set<CompletableFuture<?>> of(Object client) {
        return pending.getOrDefault(client, Set.of());
    }

    private synchronized void release(Object client, CompletableFuture<?> request) {
        Set<CompletableFuture<?>> own = pending.get(client);
        if (own != null && own.remove(request)) {
            total--;
            if (own.isEmpty()) {
                pending.remove(client);
            }
        }
    }
}
