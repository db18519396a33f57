package io.raftkit.runtime.timer;

import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.model.TimedCommand;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.Risks;
import io.raftkit.spi.TimerSource;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The timers of one state machine: backs off while they make no progress, and reports a risk if that lasts. */
final class TimerLane {
    private static final Log LOG = Log.of(TimerLane.class);

    /** The pause between two timer commands, except within a backlog. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RISK_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * A timer is stuck if it fires this often in a row, and then for {@link #RISK_NANOS}. Until then it does not back
     * off, because a command that works through a backlog in batches also repeats its timer.
     */
    private static final int MAX_REPEATS = 100;

    private final String subject;
    private final TimerSource<Bytes> source;
    private final Risks risks;

    private @Nullable TimedCommand<Bytes> lastApplied;

    /** When the last applied command was proposed, by the time of the log. */
    private long lastProposedAt;

    private long pausedUntil = Long.MIN_VALUE;
    private long repeats;
    private long repeatingSince;

    /** When the next timer became due, by the monotonic clock; the highest value if none is due. */
    private volatile long dueSince = Long.MAX_VALUE;

    /** 0 unless the latest attempt has failed. */
    private long backoff;

    private long failingSince;
    private long retryAt = Long.MIN_VALUE;
    private boolean isLogged;

    /** The subject names the node and the state machine in messages. */
    TimerLane(String subject, TimerSource<Bytes> source, Risks risks) {
        this.subject = subject;
        this.source = source;
        this.risks = risks;
    }

    boolean isEmpty() {
        try {
            return source.nextTimer().isEmpty();
        } catch (Throwable e) {
            return false; // treat the lane as non-empty, so that next() runs and reports the failure
        }
    }

    /** The next timer, due or not; null if there is none, during a wait, or if {@code nextTimer()} throws. */
    @Nullable
    TimedCommand<Bytes> next(long timeOfLog, long now) {
        if (now < retryAt) {
            return null;
        }
        TimedCommand<Bytes> timer;
        try {
            timer = source.nextTimer().orElse(null);
        } catch (Throwable e) {
            failed(
                    "nextTimer() or the codec throws " + e.getClass().getName() + ". See the logged stack trace",
                    e,
                    now);
            return null;
        }
        if (timer == null || timer.dueAt() > timeOfLog) {
            reset();
        } else if (timer.dueAt() > 0) {
            dueSince = now - TimeUnit.MILLISECONDS.toNanos(timeOfLog - timer.dueAt());
        } else if (dueSince > now) {
            dueSince = now; // a deadline such as 0 means "at once", not 1970
        }
        if (timer != null && now < pausedUntil && !continuesBacklog(timer)) {
            retryAt = pausedUntil;
        }
        return timer;
    }

    /**
     * Whether the timer was already overdue when the previous command was proposed. Without a pause, a timer would spin
     * if its command leaves it unchanged, or moves it to the present.
     */
    private boolean continuesBacklog(TimedCommand<Bytes> timer) {
        return timer.dueAt() < lastProposedAt && !timer.equals(lastApplied);
    }

    /** For how many nanoseconds the next timer has been due. From any thread. */
    long lateness(long now) {
        return now - Math.min(dueSince, now);
    }

    /** The end of the pause or backoff, by the monotonic clock. */
    long retryAt() {
        return retryAt;
    }

    void applied(TimedCommand<Bytes> timer, long proposedAt, long now) {
        lastProposedAt = proposedAt;
        pausedUntil = now + PAUSE_NANOS;
        repeats = timer.equals(lastApplied) ? repeats + 1 : 0;
        lastApplied = timer;
        if (repeats <= MAX_REPEATS) {
            repeatingSince = now;
        }
        if (now - repeatingSince < RISK_NANOS) {
            endBackoff();
        } else {
            backoff = MAX_BACKOFF_NANOS;
            failingSince = repeatingSince;
            failed(
                    "a command is applied again and again, but its timer stays due. Let apply remove or move it."
                            + " If it works in batches, give each batch a different command",
                    null,
                    now);
        }
    }

    /**
     * Records a failed command. The risk omits the exception's message, which may quote the command, because users with
     * the role {@code monitor} can read risks.
     */
    void refused(Throwable cause, long now) {
        failed(
                "a command fails with " + cause.getClass().getSimpleName() + ". The log has the reason; if the command"
                        + " needs a new version, finish the upgrade",
                cause,
                now);
    }

    private void failed(String reason, @Nullable Throwable cause, long now) {
        if (backoff == 0) {
            failingSince = now;
        }
        backoff = Math.min(2 * Math.max(backoff, PAUSE_NANOS), MAX_BACKOFF_NANOS);
        retryAt = now + backoff;
        String description = subject + " are stuck: " + reason;
        if (now - failingSince >= MAX_BACKOFF_NANOS && !isLogged) { // ignores a brief leadership transfer
            isLogged = true;
            LOG.warn("{}", description, cause);
        }
        if (now - failingSince >= RISK_NANOS) {
            risks.begin(subject, Risk.Kind.OTHER, description);
        }
    }

    /** Forgets the last applied timer and the lateness, and ends the backoff and its risk. */
    void reset() {
        lastApplied = null;
        dueSince = Long.MAX_VALUE;
        endBackoff();
    }

    private void endBackoff() {
        if (backoff != 0) {
            backoff = 0;
            retryAt = Long.MIN_VALUE;
            isLogged = false;
            risks.end(subject);
        }
    }
}
