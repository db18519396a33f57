package io.raftkit.runtime.request;

import io.raftkit.error.OverloadedException;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.RequestFuture;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The futures of {@code RaftNode.whenReady}. Readiness has many conditions and no event, so one timer checks it in each
 * heartbeat interval while a future waits. From any thread.
 */
@SuppressWarnings({"CollectionUndefinedEquality", "UndefinedEquals"}) // a future equals only itself
final class ReadyWaiters {
    private static final int MAX_WAITERS = 10_000;

    private final NodeSettings settings;
    private final Lifecycle lifecycle;

    /** Guarded by this object, like {@link #isChecking}. Ordered, so that simulations are deterministic. */
    private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();

    private boolean isChecking;

    ReadyWaiters(NodeSettings settings, Lifecycle lifecycle) {
        this.settings = settings;
        this.lifecycle = lifecycle;
    }

    CompletableFuture<Void> add(NodeLoops loops, BooleanSupplier isReady) {
        CompletableFuture<Void> ready = new RequestFuture<>(loops.isOwnThread());
        if (isReady.getAsBoolean()) {
            ready.complete(null);
            return ready;
        }
        synchronized (this) {
            if (waiting.size() == MAX_WAITERS) {
                throw new OverloadedException(MAX_WAITERS + " futures already wait for " + settings
                        + " to be ready: share one future, and cancel those that you no longer need");
            }
            waiting.add(ready);
            if (!isChecking) {
                checkLater(loops, isReady);
            }
        }
        var _ = ready.whenComplete((result, failure) -> forget(ready));
        return ready;
    }

    /** Fails all futures, because the node has stopped. */
    void close() {
        waiting().forEach(each -> each.completeExceptionally(lifecycle.stopped()));
    }

    private synchronized void checkLater(NodeLoops loops, BooleanSupplier isReady) {
        isChecking = !waiting.isEmpty();
        if (isChecking) {
            loops.apply().schedule(settings.config().heartbeatInterval().toNanos(), lifecycle.guard(() -> {
                List<CompletableFuture<Void>> due = waiting(); // first: a later future needs a later check
                if (isReady.getAsBoolean()) {
                    due.forEach(each -> each.complete(null));
                }
                checkLater(loops, isReady);
            }));
        }
    }

    private synchronized List<CompletableFuture<Void>> waiting() {
        return List.copyOf(waiting);
    }

    private synchronized void forget(CompletableFuture<Void> ready) {
        waiting.remove(ready);
    }
}
