package io.raftkit.typed;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the current session of a {@link TypedClient}. If no session is open, the next command opens one, and commands
 * queue in call order until it is ready. A command is never resent in a later session.
 */
final class Sessions {
    /** Heap bytes of a waiting command, besides its content. */
    private static final long OVERHEAD_BYTES = 256;

    private final Supplier<CompletableFuture<Session>> opener;
    private final SessionLink link;

    // Guarded by this object.
    private final Set<Waiting<?>> waiting = new LinkedHashSet<>();
    private long waitingBytes;
    private @Nullable Session session;
    private boolean isClosed;

    /** True while a session is being opened, and until all queued commands have been submitted to it. */
    private boolean isOpening;

    /** A command that is queued until a session opens. It is also the future for the command's result. */
    private final class Waiting<T> extends RequestFuture<T> {
        private final long since = link.nanoTime();
        private final Bytes command;
        private final BiFunction<Session, Duration, CompletableFuture<T>> send;
        private volatile @Nullable CompletableFuture<T> sent;

        Waiting(Bytes command, BiFunction<Session, Duration, CompletableFuture<T>> send) {
            super(link::isOwnThread);
            this.command = command;
            this.send = send;
        }

        void sendIn(Session opened) {
            try {
                CompletableFuture<T> answer = send.apply(opened, Duration.ofNanos(link.nanoTime() - since));
                sent = answer;
                var _ = answer.handle(
                        (result, failure) -> failure == null ? complete(result) : super.completeExceptionally(failure));
            } catch (RuntimeException e) {
                completeExceptionally(e);
            }
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            if (remove(this)) {
                return super.cancel(mayInterruptIfRunning);
            }
            CompletableFuture<T> answer = sent;
            return answer == null ? isCancelled() : answer.cancel(mayInterruptIfRunning);
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            CompletableFuture<T> answer = sent;
            return answer == null ? super.completeExceptionally(failure) : answer.completeExceptionally(failure);
        }

        @Override
        protected void release() {
            remove(this);
        }
    }

    Sessions(RaftAccess access, Supplier<CompletableFuture<Session>> opener, @Nullable Session first) {
        this.opener = opener;
        this.link = access.sessions();
        this.session = first;
    }

    /**
     * Submits a command to the current session, or queues it until a new session is open.
     *
     * @param maxWait the longest wait for a session; null to wait until opening succeeds or fails
     * @param send gets the session, and the time for which the command has waited
     */
    <T> CompletableFuture<T> submit(
            Bytes command, @Nullable Duration maxWait, BiFunction<Session, Duration, CompletableFuture<T>> send) {
        Session present = present();
        if (present != null) {
            return send.apply(present, Duration.ZERO);
        }
        link.check(command);
        Waiting<T> next = new Waiting<>(command, send);
        boolean mustOpen;
        synchronized (this) {
            if (isClosed) {
                return RequestFuture.failed(link::isOwnThread, closed());
            }
            if (!waiting.isEmpty() && waitingBytes + command.length() > link.maxPendingBytes()) {
                return RequestFuture.failed(
                        link::isOwnThread,
                        new OverloadedException(waiting.size()
                                + " commands wait for a session to open, and the queue is full: try again later"));
            }
            waiting.add(next);
            waitingBytes += command.length() + OVERHEAD_BYTES;
            mustOpen = !isOpening;
            isOpening = true;
        }
        if (mustOpen) {
            open();
        }
        if (maxWait != null && !next.isDone()) {
            limit(next, maxWait);
        }
        return next;
    }

    /** Blocks until a session is open and earlier commands are submitted, then until the session has capacity. */
    CompletableFuture<Bytes> proposeWhenRoom(Bytes command) throws InterruptedException {
        RequestFuture.requireMayWait(link::isOwnThread, "proposeWhenRoom()");
        try {
            return submit(Bytes.EMPTY, null, (opened, waited) -> CompletableFuture.completedFuture(opened))
                    .get()
                    .proposeWhenRoom(command);
        } catch (ExecutionException e) {
            return RequestFuture.failed(link::isOwnThread, Objects.requireNonNull(e.getCause()));
        }
    }

    private synchronized @Nullable Session present() {
        return isOpening ? null : living();
    }

    private synchronized @Nullable Session living() {
        return session == null || session.hasEnded() ? null : session;
    }

    private void open() {
        CompletableFuture<Session> opening;
        try {
            Session meanwhile = living();
            opening = meanwhile == null ? opener.get() : CompletableFuture.completedFuture(meanwhile);
        } catch (RuntimeException e) {
            opening = CompletableFuture.failedFuture(e);
        }
        var _ = opening.whenComplete((opened, failure) -> {
            if (failure == null) {
                opened(opened);
            } else {
                failWaiting(
                        failure instanceof OutcomeUnknownException ? notSent(": " + failure.getMessage()) : failure);
            }
        });
    }

    /**
     * Fails a command that is still queued after {@code left}. Uses a series of short timers, because one long timer
     * would keep the command in memory long after it was sent.
     */
    private void limit(Waiting<?> command, Duration left) {
        Duration step = left.compareTo(link.requestTimeout()) < 0 ? left : link.requestTimeout();
        link.schedule(step, () -> {
            if (step.equals(left) && remove(command)) {
                link.executeApart(() -> command.completeExceptionally(notSent(" in time")));
            } else if (isWaiting(command)) {
                limit(command, left.minus(step));
            }
        });
    }

    private static UnreachableException notSent(String reason) {
        return new UnreachableException("the command was not sent, because no session could be opened" + reason);
    }

    private static SessionExpiredException closed() {
        return new SessionExpiredException("the client was closed");
    }

    private void opened(Session opened) {
        boolean isUnwanted;
        synchronized (this) {
            session = opened;
            isUnwanted = isClosed;
        }
        if (isUnwanted) {
            opened.close();
        }
        for (Waiting<?> next = takeFirst(); next != null; next = takeFirst()) {
            next.sendIn(opened);
        }
    }

    private synchronized @Nullable Waiting<?> takeFirst() {
        isOpening = !waiting.isEmpty();
        if (!isOpening) {
            return null;
        }
        Waiting<?> first = waiting.iterator().next();
        remove(first);
        return first;
    }

    private synchronized boolean isWaiting(Waiting<?> command) {
        return waiting.contains(command);
    }

    private synchronized boolean remove(Waiting<?> command) {
        boolean wasWaiting = waiting.remove(command);
        if (wasWaiting) {
            waitingBytes -= command.command.length() + OVERHEAD_BYTES;
        }
        return wasWaiting;
    }

    private void failWaiting(Throwable cause) {
        List<Waiting<?>> failed;
        synchronized (this) {
            isOpening = false;
            failed = List.copyOf(waiting);
            failed.forEach(this::remove);
        }
        failed.forEach(command -> command.completeExceptionally(cause));
    }

    void close() {
        Session last;
        synchronized (this) {
            isClosed = true;
            last = session;
        }
        failWaiting(closed());
        if (last != null) {
            last.close();
        }
    }
}
