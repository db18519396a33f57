package io.raftkit.coordination;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.phrases.Causes;
import io.raftkit.session.EventDispatcher;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests to the present {@link Connection} in their order, and opens a new one when its session has ended.
 *
 * <p>Requests are queued here while there is no session. Requests without a time limit are also queued while the
 * session is out of contact with the cluster. A session cannot withdraw a sent command, whereas a request that is
 * cancelled in this queue is simply dropped.
 */
final class Connections {
    /** The heap that a queued request takes besides its command. */
    private static final int REQUEST_BYTES = 512;

    /**
     * A request that needs a session.
     *
     * @param answer the caller's future; when it completes, the request leaves the queue
     * @param bytes the length of its command
     * @param waits whether the request has no time limit, and so keeps waiting while there is no leader
     */
    record Request(CompletableFuture<?> answer, int bytes, boolean waits, Consumer<Connection> send) {}

    private final RaftAccess access;
    private final EventDispatcher events;
    private final Duration sessionTimeout;

    // Guarded by this object, which is never held while a request is sent or completed.
    private final Set<Request> queue = new LinkedHashSet<>();
    private long queuedBytes;
    private @Nullable Connection present;
    private boolean isClosed;

    /** The number of queued requests that have a time limit ({@code waits} is false). */
    private int urgent;

    /** Whether a session is being opened or renewed for the queue. */
    private boolean isConnecting;

    /** Whether a thread is draining the queue. New requests must not overtake the request that it is sending. */
    private boolean isAdvancing;

    Connections(RaftAccess access, EventDispatcher events, Duration sessionTimeout) {
        this.access = access;
        this.events = events;
        this.sessionTimeout = sessionTimeout;
    }

    /**
     * Whether the failure is temporary, and the request can be retried at once. Such failures take time to occur, so
     * retrying does not cause a busy loop.
     */
    static boolean isTemporary(Throwable failure) {
        return failure instanceof RaftException e
                && e.retry() != RaftException.Retry.NEVER
                && !(e instanceof NodeStoppedException || e instanceof OverloadedException);
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /**
     * Sends a request after all earlier ones. Fails its future if this object is closed or the queue is full.
     *
     * @throws IllegalStateException if the node was never started
     */
    void submit(Request request) {
        Connection ready = readyFor(request);
        if (ready != null) {
            request.send.accept(ready);
            return;
        }
        RuntimeException refusal = enqueue(request);
        if (refusal != null) {
            request.answer.completeExceptionally(refusal);
            return;
        }
        var _ = request.answer.whenComplete((result, failure) -> remove(request));
        advance();
    }

    private synchronized @Nullable Connection readyFor(Request request) {
        Connection open = present;
        boolean isNext = !isClosed && !isAdvancing && queue.isEmpty();
        return isNext && open != null && !open.isEnded() && (!request.waits || open.isSure()) ? open : null;
    }

    /** Queues the request and returns null, or returns the exception with which the request is refused. */
    private synchronized @Nullable RuntimeException enqueue(Request request) {
        if (isClosed) {
            return Coordination.closed();
        }
        SessionLink link = access.sessions();
        var _ = link.nanoTime(); // throws an exception if the node was not started
        if (!queue.isEmpty() && queuedBytes + request.bytes + REQUEST_BYTES > link.maxPendingBytes()) {
            return new OverloadedException(queue.size() + " requests of this process wait for a session");
        }
        queue.add(request);
        queuedBytes += request.bytes + REQUEST_BYTES;
        urgent += request.waits ? 0 : 1;
        return null;
    }

    private synchronized void remove(Request request) {
        if (queue.remove(request)) {
            queuedBytes -= request.bytes + REQUEST_BYTES;
            urgent -= request.waits ? 0 : 1;
        }
    }

    private void advance() {
        for (Runnable step = firstStep(); step != null; step = nextStep()) {
            step.run();
        }
    }

    private synchronized @Nullable Runnable firstStep() {
        return isAdvancing ? null : nextStep();
    }

    private synchronized @Nullable Runnable nextStep() {
        Runnable step = queue.isEmpty() ? null : stepFor(queue.iterator().next());
        isAdvancing = step != null;
        return step;
    }

    private @Nullable Runnable stepFor(Request first) {
        Connection open = present == null || present.isEnded() ? null : present;
        if (open != null && (urgent > 0 || open.isSure())) {
            remove(first);
            return () -> send(first, open);
        }
        if (isConnecting) {
            return null;
        }
        isConnecting = true;
        return () -> connect(open);
    }

    private static void send(Request request, Connection open) {
        try {
            request.send.accept(open);
        } catch (RuntimeException e) {
            request.answer.completeExceptionally(e);
        }
    }

    /** Renews the session, or opens one if there is none. */
    private void connect(@Nullable Connection open) {
        try {
            CompletableFuture<?> attempt =
                    open == null ? Session.open(access, sessionTimeout).thenAccept(this::opened) : open.renew();
            var _ = attempt.whenComplete((done, failure) -> connected(failure));
        } catch (RuntimeException e) {
            connected(e);
        }
    }

    private void opened(Session session) {
        Connection begun = Connection.begin(access, events, session, sessionTimeout);
        synchronized (this) {
            if (!isClosed) {
                present = begun;
                return;
            }
        }
        begun.close();
    }

    private void connected(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Causes.of(failure);
        List<Request> refused;
        synchronized (this) {
            isConnecting = false;
            refused = cause == null ? List.of() : takeAll(isTemporary(cause));
        }
        advance();
        refused.forEach(request -> request.answer.completeExceptionally(cause));
    }

    private List<Request> takeAll(boolean keepsWaiting) {
        List<Request> taken =
                queue.stream().filter(each -> !(keepsWaiting && each.waits)).toList();
        taken.forEach(this::remove);
        return taken;
    }

    /**
     * Fails the queued requests, releases all permits, and then ends the session.
     *
     * @param pending a future that must also complete before the session is ended
     */
    CompletableFuture<Void> close(CompletableFuture<?> pending) {
        List<Request> refused;
        Connection last;
        synchronized (this) {
            isClosed = true;
            refused = takeAll(false);
            last = present;
        }
        refused.forEach(request -> request.answer.completeExceptionally(Coordination.closed()));
        return last == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(last.releaseAll(), pending).whenComplete((done, failure) -> last.close());
    }
}
