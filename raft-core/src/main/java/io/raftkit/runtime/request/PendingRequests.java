package io.raftkit.runtime.request;

import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.model.RequestId;
import io.raftkit.runtime.limits.Budget;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Requests of this node's clients that have no answer yet. Their size is limited by {@code maxPendingBytes} and by the
 * host's memory limit, and each fails after {@code requestTimeout}. Thread-safe; callers hold this object's lock for
 * steps that belong together.
 */
final class PendingRequests<R extends PendingRequests.Request> {
    /** Above this many forwarded requests, those that have timed out are removed. */
    private static final int MAX_FORWARDED = 10_000;

    /** A request of one client, or of several that share an id. */
    interface Request {
        RequestId id();

        /** When it was received, in nanoseconds. */
        long receivedAt();

        /** Its approximate size on the heap. */
        long bytes();

        /** The error after the timeout. */
        RaftException timeoutException(Duration timeout);

        /** The timeout error for one of the request's futures. */
        default RaftException timeoutException(Duration timeout, CompletableFuture<?> future) {
            return timeoutException(timeout);
        }

        /** The futures of the request's clients. Called after the request was removed from the pending ones. */
        List<? extends CompletableFuture<?>> futures();

        /** Completes the futures of its clients, each with an exception of its own. */
        default void fail(Supplier<? extends Throwable> cause) {
            futures().forEach(future -> future.completeExceptionally(cause.get()));
        }
    }

    /** Oldest first. All have the same timeout, so the first one is the next to expire. */
    private final SlidingWindow<R> requests;

    /** Requests that were forwarded to the leader, which has not answered yet. */
    private final Set<RequestId> forwarded = ConcurrentHashMap.newKeySet();

    private final NodeSettings settings;
    private final EventLoop timer;

    /** Completes futures after their timeout: a callback may block, and must hold up no other timeout. */
    private final EventLoop failures;

    private final Duration timeout;
    private final Budget budget;
    private boolean isTimerSet;

    PendingRequests(NodeSettings settings, NodeLoops loops) {
        this.settings = settings;
        this.timer = loops.raft();
        this.failures = loops.bulk();
        this.timeout = settings.config().requestTimeout();
        this.budget = settings.limits().forRequests();
        this.requests = new SlidingWindow<>(settings.random().nextLong());
    }

    /**
     * Counts the bytes of a request that is to be added.
     *
     * @throws OverloadedException if the pending requests would exceed the limit
     */
    void reserve(long moreBytes) {
        reserve(moreBytes, false);
    }

    /** The renewals of sessions may exceed the limit by an eighth, so that commands that fill it cost no lock. */
    synchronized void reserve(long moreBytes, boolean isRenewal) {
        long bytes = budget.used();
        long limit = settings.config().maxPendingBytes();
        if (bytes + moreBytes - (isRenewal ? limit / 8 : 0) > limit && bytes > 0) {
            throw new OverloadedException(
                    settings + " has pending requests of " + bytes + " bytes, and maxPendingBytes is " + limit);
        }
        if (!budget.allows(moreBytes)) {
            throw new OverloadedException(settings + " has pending requests of " + bytes
                    + " bytes, and its host has no room for more: see memoryBytes in HostLimits");
        }
        budget.add(moreBytes);
    }

    /** Stops counting bytes by which a pending request has shrunk. */
    synchronized void release(long fewerBytes) {
        budget.add(-fewerBytes);
    }

    /** The size of the pending requests. */
    synchronized long bytes() {
        return budget.used();
    }

    /** The id of the request that is added next. */
    synchronized RequestId nextId() {
        return new RequestId(settings.self(), requests.next());
    }

    /** Adds a request whose bytes are reserved. */
    synchronized void add(R request) {
        requests.add(request);
        if (!isTimerSet) {
            isTimerSet = true;
            timer.schedule(timeout.toNanos(), this::expire);
        }
    }

    private void expire() {
        for (R request : removeExpired(timer.nanoTime())) {
            for (CompletableFuture<?> future : request.futures()) {
                failures.executeApart(() -> future.completeExceptionally(request.timeoutException(timeout, future)));
            }
        }
    }

    private synchronized List<R> removeExpired(long now) {
        List<R> expired = new ArrayList<>();
        isTimerSet = false;
        for (R next = requests.peek(); next != null && !isTimerSet; next = requests.peek()) {
            long remaining = next.receivedAt() + timeout.toNanos() - now;
            if (remaining <= 0) {
                expired.add(next);
                remove(next.id());
            } else {
                isTimerSet = true;
                timer.schedule(remaining, this::expire);
            }
        }
        return expired;
    }

    /** Removes a request to answer it; null if it is not pending any more. */
    synchronized @Nullable R remove(RequestId id) {
        R request = requests.remove(id.number());
        if (request != null) {
            budget.add(-request.bytes());
        }
        return request;
    }

    synchronized boolean contains(RequestId id) {
        return get(id) != null;
    }

    /** A pending request; null if it is not pending any more. */
    synchronized @Nullable R get(RequestId id) {
        return requests.get(id.number());
    }

    void fail(RequestId id, Supplier<? extends Throwable> cause) {
        R request = remove(id);
        if (request != null) {
            request.fail(cause);
        }
    }

    void failAll(Supplier<? extends Throwable> cause) {
        removeAll().forEach(request -> request.fail(cause));
    }

    private synchronized List<R> removeAll() {
        budget.set(0);
        return requests.removeAll();
    }

    /** Records requests that are being sent to the leader in one message. */
    void forwarded(Stream<RequestId> ids) {
        if (forwarded.size() > MAX_FORWARDED) {
            forwarded.removeIf(id -> !contains(id));
        }
        ids.forEach(forwarded::add);
    }

    /**
     * Records the leader's answer. Returns false if the request was not forwarded, or was given up since, by a timeout
     * or {@link #removeForwarded}.
     */
    boolean answered(RequestId id) {
        return !forwarded.isEmpty() && forwarded.remove(id);
    }

    /** Gives up waiting for the leader's answers. Returns the requests without one, in any order. */
    List<RequestId> removeForwarded() {
        List<RequestId> unanswered = new ArrayList<>(forwarded);
        unanswered.removeIf(id -> !forwarded.remove(id));
        return unanswered;
    }
}
