package io.raftkit.session;

import io.raftkit.model.ClockReading;
import io.raftkit.session.SessionRequest.KeepAlive;
import io.raftkit.spi.SessionLink;
import java.time.Duration;

/**
 * Keeps a session alive while it has no commands, and knows for how long the cluster is certain to keep it. Also finds
 * out which commands were lost.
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

    /** Renews the session unless it was renewed lately. A renewal overtakes commands, so lost ones need a probe. */
    private void renewIfIdle() {
        ClockReading now = link.clocks();
        KeepAlive renewal;
        boolean awaitsAnswers;
        synchronized (session) {
            if (session.hasEnded() || now.nanosSince(renewed) < timeout.toNanos() / (2 * RENEWALS)) {
                return;
            }
            renewal = KeepAlive.renewal(session.id(), window.answered());
            awaitsAnswers = !window.isEmpty() || window.hasResultsToKeep();
        }
        send(renewal, now, () -> {});
        if (awaitsAnswers) {
            probe();
        }
    }

    /** Sends a keep-alive request that is answered after all earlier requests, to find out which of them were lost. */
    void probe() {
        ClockReading now = link.clocks();
        KeepAlive probe;
        long next;
        synchronized (session) {
            if (session.hasEnded()) {
                return;
            }
            probe = new KeepAlive(session.id(), window.answered());
            next = window.nextAttempt();
        }
        send(probe, now, () -> session.overtaken(next));
    }

    private void send(KeepAlive request, ClockReading now, Runnable whenDone) {
        var _ = link.applyRequest(request.encode()).whenComplete((applied, failure) -> {
            if (applied == null && link.isGroupUnknown()) {
                session.groupRemoved();
            } else if (applied == null) {
                retry();
            } else if (SessionResponse.decode(applied.result()).isDone()) {
                renewed(now);
                whenDone.run();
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
