package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Removes expired map entries, at most once a second, as a fallback for the leader's timer ({@link Maps#nextTimer}). It
 * runs:
 *
 * <ul>
 *   <li>before a read returns an entry with a lifetime, because after an outage the read may precede the timer;
 *   <li>when an entry is overdue, until a server confirms that timers work. Leaders up to 0.3.0 have no timers.
 * </ul>
 */
final class Expiry {
    private static final Duration PRECISION = Duration.ofSeconds(1);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    /** A read-only client tries a removal again after this time, because its access token may change. */
    private static final Duration AFTER_REFUSAL = Duration.ofMinutes(1);

    /** An extra delay, so that the leader's timer normally removes the entry first. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final Coordination coordination;
    private final SessionLink link;

    private volatile boolean hasTimers;

    // When the last removal was sent, and when the next is due. Both use the monotonic clock.
    private @Nullable Long doneAt;
    private @Nullable Long dueAt;

    Expiry(Coordination coordination, SessionLink link) {
        this.coordination = coordination;
        this.link = link;
    }

    /** Whether this process has recently removed expired entries, or was recently refused because it may only read. */
    synchronized boolean isUpToDate() {
        Duration valid = link.isReadOnly() ? AFTER_REFUSAL : PRECISION;
        return doneAt != null && link.nanoTime() - doneAt < valid.toNanos();
    }

    /** Removes the entries that have expired, if this process may write. */
    CompletableFuture<Void> now() {
        long sentAt = link.nanoTime();
        return coordination
                .propose(Messages.expire(), untilNext -> Duration.ofMillis(untilNext.longAt(0)))
                .exceptionallyCompose(failure -> link.isReadOnly()
                        ? CompletableFuture.completedFuture(Duration.ZERO)
                        : CompletableFuture.failedFuture(failure))
                .thenAccept(untilNext -> {
                    synchronized (this) {
                        doneAt = sentAt;
                    }
                    if (!untilNext.isZero()) {
                        later(untilNext);
                    }
                });
    }

    /**
     * Schedules a removal for an entry that may expire after {@code time}, unless the leader's timers are known to
     * work.
     */
    void later(Duration time) {
        if (hasTimers) {
            return;
        }
        Duration overdue = time.plus(GRACE);
        Duration delay = overdue.compareTo(PRECISION) < 0 ? PRECISION : overdue;
        Long at = link.nanoTime() + delay.toNanos();
        synchronized (this) {
            if (dueAt != null && dueAt - at <= 0) {
                return;
            }
            dueAt = at;
        }
        link.schedule(delay, () -> due(at));
    }

    private CompletableFuture<Void> unlessByTimers() {
        return coordination
                .query(Messages.queryLifetimes())
                .exceptionally(failure -> Bytes.EMPTY) // the oldest servers do not know the query
                .thenCompose(answer -> {
                    hasTimers = answer.length() > Long.BYTES;
                    return hasTimers ? CompletableFuture.completedFuture(null) : now();
                });
    }

    private void due(Long at) {
        synchronized (this) {
            if (!at.equals(dueAt)) {
                return; // this timer was replaced
            }
            dueAt = null;
        }
        if (!coordination.isClosed() && !(link.isReadOnly() && isUpToDate())) {
            var unused = unlessByTimers().whenComplete((done, failure) -> {
                if (failure != null) {
                    later(AFTER_FAILURE);
                }
            });
        }
    }
}
