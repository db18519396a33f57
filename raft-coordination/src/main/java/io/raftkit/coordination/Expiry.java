package io.raftkit.coordination;

import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Triggers the removal of expired map entries. Log time advances only when an entry is appended. A process that uses
 * expiring entries therefore proposes a command when the next one is due, and before it returns one. Each process does
 * so at most once a second.
 */
final class Expiry {
    private static final Duration PRECISION = Duration.ofSeconds(1);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    private final Coordination coordination;
    private final SessionLink link;

    // Both by the monotonic clock.
    private @Nullable Long doneAt;
    private @Nullable Long dueAt;

    Expiry(Coordination coordination, SessionLink link) {
        this.coordination = coordination;
        this.link = link;
    }

    /** Whether the entries that had expired a moment ago are removed. */
    synchronized boolean isUpToDate() {
        return doneAt != null && link.nanoTime() - doneAt < PRECISION.toNanos();
    }

    /** Removes the entries that have expired. */
    CompletableFuture<Void> now() {
        long sentAt = link.nanoTime();
        return coordination.propose(Messages.expire()).thenAccept(untilNext -> {
            synchronized (this) {
                doneAt = sentAt;
            }
            if (untilNext.longAt(0) > 0) {
                later(Duration.ofMillis(untilNext.longAt(0)));
            }
        });
    }

    /** Schedules a removal, because an entry may expire after this time. */
    void later(Duration time) {
        Duration delay = time.compareTo(PRECISION) < 0 ? PRECISION : time;
        Long at = link.nanoTime() + delay.toNanos();
        synchronized (this) {
            if (dueAt != null && dueAt - at <= 0) {
                return;
            }
            dueAt = at;
        }
        link.schedule(delay, () -> due(at));
    }

    private void due(Long at) {
        synchronized (this) {
            if (!at.equals(dueAt)) {
                return; // an earlier one has been due since
            }
            dueAt = null;
        }
        if (!coordination.isClosed()) {
            var unused = now().whenComplete((done, failure) -> {
                if (failure != null) {
                    later(AFTER_FAILURE);
                }
            });
        }
    }
}
