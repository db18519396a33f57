package io.raftkit;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Applied;
import io.raftkit.model.ClockReading;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionResponse;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Tries to open a session until {@code requestTimeout} has passed. */
final class SessionOpening {
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONGEST_TIMEOUT = Duration.ofHours(1);
    private static final Duration DELAY = Duration.ofMillis(500);

    /**
     * A request that is unanswered for this long was probably lost. If the retry opens a second session, that is
     * closed.
     */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final SessionLink link;
    private final Duration timeout;
    private final @Nullable Address machine;
    private final long deadline;
    private final CompletableFuture<Session> opened = new CompletableFuture<>();
    private final AtomicInteger attempts = new AtomicInteger();

    SessionOpening(RaftAccess access, Duration timeout) {
        if (timeout.compareTo(SHORTEST_TIMEOUT) < 0 || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            throw new IllegalArgumentException("a session's timeout must be 3 s to 1 hour, not " + timeout);
        }
        this.link = access.sessions();
        this.timeout = timeout;
        this.machine = access instanceof NamedAccess named ? named.address() : null;
        this.deadline = link.nanoTime() + link.requestTimeout().toNanos();
    }

    static RaftException stopped() {
        return new NodeStoppedException("the node of this session has stopped");
    }

    static boolean isDone(Applied applied) {
        return SessionResponse.decode(applied.result()).status() == SessionResponse.Status.DONE;
    }

    CompletableFuture<Session> begin() {
        Runnable stop = () -> opened.completeExceptionally(stopped());
        link.onClose(stop);
        var unused = opened.whenComplete((session, failure) -> link.forget(stop));
        attemptAfter(0);
        return opened;
    }

    /** Begins the next attempt, unless it has begun since this call was scheduled. */
    private void attemptAfter(int last) {
        if (opened.isDone() || !attempts.compareAndSet(last, last + 1)) {
            return;
        }
        ClockReading sentAt = link.clocks();
        var unused = link.applyRequest(new SessionRequest.Open((int) timeout.toMillis()).encode())
                .whenComplete((applied, failure) -> {
                    if (failure == null && isDone(applied)) {
                        Session session = new Session(link, timeout, machine, applied.index(), sentAt).begin();
                        if (!opened.complete(session)) {
                            session.close(); // the caller no longer waits for it
                        }
                    } else if (failure == null) {
                        opened.completeExceptionally(new OverloadedException("the cluster has too many sessions"));
                    } else if (link.nanoTime() < deadline) {
                        link.scheduleRetry(DELAY, () -> attemptAfter(last + 1));
                    } else {
                        opened.completeExceptionally(failure);
                    }
                });
        link.schedule(RETRY_INTERVAL, () -> attemptAfter(last + 1));
    }
}
