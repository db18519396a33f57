package io.raftkit.session;

import io.raftkit.error.OverloadedException;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.SessionLink;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Limits how many sessions one node or client opens concurrently. Without a limit, attempts under overload time out in
 * the queues, are retried, and leave orphaned sessions. Thread-safe.
 *
 * <p>Further attempts queue for up to half of {@code requestTimeout}, which absorbs bursts. Once an attempt exceeds
 * that wait, the maximum wait falls to a tenth of the timeout until the overload ends.
 */
public final class SessionOpenLimiter {
    private static final int MAX_RUNNING = 512;

    /** The maximum queue length, about 10 MiB of heap. A time limit alone would let a flood fill the heap. */
    private static final int MAX_WAITING = 20_000;

    /** A {@code SessionLink} that uses a limiter when it opens sessions. */
    public interface Owner {
        SessionOpenLimiter openings();
    }

    private record Waiting(CompletableFuture<?> opened, Runnable begin, long since) {}

    private final SessionLink link;
    private final DeferredCallbacks due = new DeferredCallbacks();

    // Guarded by this object.
    private final Deque<Waiting> waiting = new ArrayDeque<>(0);
    private int running;
    private boolean isOverloaded;

    public SessionOpenLimiter(SessionLink link) {
        this.link = link;
    }

    /**
     * Runs {@code begin}, which opens a session, as soon as the limit allows it. If the queue is too long or too slow,
     * fails {@code opened} instead.
     */
    void add(CompletableFuture<?> opened, Runnable begin) {
        admit(new Waiting(opened, begin, link.nanoTime())).run();
    }

    private synchronized Runnable admit(Waiting opening) {
        if (running < MAX_RUNNING) {
            running++;
            return () -> begin(opening);
        }
        long longestWait =
                waiting.isEmpty() ? 0 : opening.since() - waiting.getFirst().since();
        if (waiting.size() >= MAX_WAITING || longestWait > maxWaitNanos() / (isOverloaded ? 2 : 1)) {
            return () -> refuse(opening);
        }
        waiting.add(opening);
        return () -> {};
    }

    private long maxWaitNanos() {
        return (isOverloaded ? SessionTime.OPENING_IN_OVERLOAD : SessionTime.OPENING).of(link.requestTimeout());
    }

    private void begin(Waiting opening) {
        var _ = opening.opened().whenComplete((session, failure) -> {
            ended(link.nanoTime());
            due.run();
        });
        opening.begin().run();
    }

    private synchronized void ended(long now) {
        while (!waiting.isEmpty()) {
            Waiting next = waiting.remove();
            if (now - next.since() <= maxWaitNanos()) {
                due.add(() -> begin(next));
                return;
            }
            isOverloaded = true;
            due.add(() -> link.executeApart(() -> refuse(next)));
        }
        running--;
        isOverloaded &= running > MAX_RUNNING / 2;
    }

    private static void refuse(Waiting opening) {
        opening.opened()
                .completeExceptionally(new OverloadedException(
                        "sessions are requested faster than the cluster opens them: keep a session for many commands",
                        true));
    }
}
