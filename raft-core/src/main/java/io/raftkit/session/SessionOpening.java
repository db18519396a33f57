package io.raftkit.session;

import io.raftkit.error.OverloadedException;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.ClockReading;
import io.raftkit.phrases.Durations;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tries to open a session until {@code requestTimeout} has passed.
 *
 * @param <S> the session as the application sees it
 */
public final class SessionOpening<S> {
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONGEST_TIMEOUT = Duration.ofHours(1);
    private static final Duration DELAY = Duration.ofMillis(500);

    /**
     * A request that is unanswered for this long was probably lost, and is repeated. If both requests open a session,
     * the second session is closed.
     */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final SessionLink link;
    private final Duration timeout;
    private final @Nullable MachinePrefix machine;
    private final Function<ClientSession, S> facade;
    private final long deadline;
    private final CompletableFuture<S> opened;
    private final AtomicInteger attempts = new AtomicInteger();

    /**
     * Prepares to open a session. Nothing is sent until {@link #begin} is called.
     *
     * @param machine the state machine that gets the commands; null if they have no state machine prefix
     * @param facade converts the session to the type that the application sees. A conversion with {@code thenApply}
     *     would hide the caller's cancellation from this class, which must then close the session
     * @throws IllegalArgumentException if the timeout is out of range
     */
    public SessionOpening(
            SessionLink link, Duration timeout, @Nullable MachinePrefix machine, Function<ClientSession, S> facade) {
        if (timeout.compareTo(SHORTEST_TIMEOUT) < 0 || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            throw new IllegalArgumentException(
                    "a session's timeout must be 3 s to 1 hour, not " + Durations.text(timeout));
        }
        this.link = link;
        this.timeout = timeout;
        this.machine = machine;
        this.facade = facade;
        this.opened = new RequestFuture<>(link::isOwnThread);
        this.deadline = link.nanoTime() + link.requestTimeout().toNanos();
    }

    /** Sends the first request. */
    public CompletableFuture<S> begin() {
        Runnable stop = () -> opened.completeExceptionally(ClientSession.stopped(link));
        link.onClose(stop);
        var _ = opened.whenComplete((session, failure) -> link.forget(stop));
        if (link instanceof SessionOpenLimiter.Owner limited) {
            limited.openings().add(opened, () -> attemptAfter(0));
        } else {
            attemptAfter(0);
        }
        return opened;
    }

    /** Starts the attempt after {@code last}, unless another call has already started it. */
    private void attemptAfter(int last) {
        if (opened.isDone() || !attempts.compareAndSet(last, last + 1)) {
            return;
        }
        ClockReading sentAt = link.clocks();
        var _ = link.applyRequest(new SessionRequest.Open((int) timeout.toMillis()).encode())
                .whenComplete((applied, failure) -> {
                    if (failure == null
                            && SessionResponse.decode(applied.result()).isDone()) {
                        ClientSession session =
                                new ClientSession(link, timeout, machine, applied.index(), sentAt).begin();
                        if (!opened.complete(facade.apply(session))) {
                            session.close(); // the caller no longer waits for it
                        }
                    } else if (failure == null) {
                        opened.completeExceptionally(new OverloadedException(
                                "the cluster has too many sessions: close unused ones, or wait until they expire"));
                    } else if (link.nanoTime() < deadline && !link.isReadOnly() && !link.isGroupUnknown()) {
                        link.scheduleRetry(DELAY, () -> attemptAfter(last + 1));
                    } else {
                        link.executeApart(() -> opened.completeExceptionally(failure));
                    }
                });
        link.schedule(RETRY_INTERVAL, () -> attemptAfter(last + 1));
    }
}
