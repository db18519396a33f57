package io.raftkit.session;

import io.raftkit.model.ClockReading;
import io.raftkit.spi.SessionLink;
import java.time.Duration;

/**
 * Keeps a session alive while it has no commands, and knows for how long the cluster is certain to keep it. The answer
 * to a keep-alive request also shows which commands were lost.
 */
final class Renewal {
    /** The number of keep-alive requests per session timeout. */
    private static final int RENEWALS = 3;

    /** Safety margin for clock drift: the client relies on the timeout minus {@code timeout / MARGIN}. */
    private static final int MARGIN = 10;

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final ClientSession session;
    private final SessionLink link;
    private final Duration timeout;

    // Guarded by the session.
    private final CommandWindow window;
    private boolean isRetryScheduled;

    /** The send time of the latest request that the leader has answered. */
    private ClockReading renewed;

    Renewal(ClientSession session, CommandWindow window, SessionLink link, Duration timeout, ClockReading openedAt) {
        this.session = session;
        this.window = window;
        this.link = link;
        this.timeout = timeout;
        this.renewed = openedAt;
    }

    /** Renews the session periodically until it ends. */
    void renewLater() {
        link.schedule(timeout.dividedBy(RENEWALS), () -> {
            if (!session.hasEnded()) {
                renewIfIdle();
                renewLater();
            }
        });
    }

    /** Sends a keep-alive request at once, to find out which commands were lost. */
    void renewNow() {
        renewAfter(Duration.ZERO);
    }

    private void renewIfIdle() {
        renewAfter(timeout.dividedBy(2 * RENEWALS));
    }

    /** Sends a keep-alive request if the last renewal is at least {@code silence} ago. */
    private void renewAfter(Duration silence) {
        ClockReading now = link.clocks();
        long answered;
        long next;
        synchronized (session) {
            if (session.hasEnded() || now.nanosSince(renewed) < silence.toNanos()) {
                return;
            }
            answered = window.answered();
            next = window.nextAttempt();
        }
        var unused = link.applyRequest(new SessionRequest.KeepAlive(session.id(), answered).encode())
                .whenComplete((applied, failure) -> {
                    if (applied == null && link.isGroupUnknown()) {
                        session.groupRemoved();
                    } else if (applied == null) {
                        retry();
                    } else if (SessionResponse.decode(applied.result()).isDone()) {
                        renewed(now);
                        session.overtaken(next);
                    } else {
                        session.expired();
                    }
                });
    }

    private void retry() {
        synchronized (session) {
            if (!isRetryScheduled) {
                isRetryScheduled = true;
                link.scheduleRetry(RETRY_DELAY, () -> {
                    synchronized (session) {
                        isRetryScheduled = false;
                    }
                    renewIfIdle();
                });
            }
        }
    }

    /**
     * Records that the leader has answered a request that was sent at {@code sentAt}. The leader's timeout for the
     * session therefore began no earlier than that.
     */
    void renewed(ClockReading sentAt) {
        synchronized (session) {
            if (sentAt.nanos() > renewed.nanos()) {
                renewed = sentAt;
            }
        }
    }

    /** The time for which the cluster is certain to keep the session; zero if it may have ended. */
    Duration remaining() {
        ClockReading now = link.clocks();
        long passed;
        synchronized (session) {
            passed = session.hasEnded() ? ClockReading.UNKNOWN : now.nanosSince(renewed);
        }
        long granted = timeout.minus(timeout.dividedBy(MARGIN)).toNanos();
        return Duration.ofNanos(passed < granted ? granted - passed : 0);
    }
}
