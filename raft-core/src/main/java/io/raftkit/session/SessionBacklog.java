package io.raftkit.session;

import io.raftkit.error.OverloadedException;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a session accepts further commands while its send window is full because the leader is overloaded.
 *
 * <p>A command is accepted while the pending ones, at the measured rate of answers, take no longer than its caller will
 * wait. Behind a slow state machine, an unbounded producer must not queue minutes of work either, so the limit there is
 * at most {@link SessionTime#LONGEST_BACKLOG}. After a refusal, only commands that can wait longer are accepted, until
 * the producer pauses.
 *
 * <p>Not thread-safe: the lock of its {@link ClientSession} guards it.
 */
final class SessionBacklog {
    static final long NO_DEADLINE = Long.MAX_VALUE;

    /**
     * A period over which the rate of answers is measured. It begins with an answer, and ends when the commands that
     * were pending then are decided.
     */
    private record Round(long begunAt, long firstSequence, int commands) {}

    private final CommandWindow window;
    private final SessionLink link;

    // The rate of answers is measured over both periods. Both are null from when no command is pending until the next
    // answer.
    private @Nullable Round previous;
    private @Nullable Round current;

    private boolean awaitsCommits;
    private long leaderRefusedAt;

    /** The longest wait that was too short since the refusals began; 0 if there are none. */
    private long refusedWaitNanos;

    private long refusedAt;

    SessionBacklog(CommandWindow window, SessionLink link) {
        this.window = window;
        this.link = link;
    }

    /** Records an answer, after the window has moved. */
    void answered() {
        if (window.isEmpty()) {
            previous = null;
            current = null;
            awaitsCommits = false;
            refusedWaitNanos = 0;
        } else if (current == null || window.oldest() - current.firstSequence >= current.commands) {
            Round next = new Round(link.nanoTime(), window.oldest(), window.size());
            previous = current == null ? next : current;
            current = next;
        }
    }

    /** Records that the leader has refused a command because of its backlog. */
    void refused(OverloadedException refusal) {
        awaitsCommits = Bottleneck.COMMITS.hasCaused(refusal);
        leaderRefusedAt = link.nanoTime();
    }

    /** Whether the commands wait for links or disks, and not for the state machine. */
    boolean awaitsCommits() {
        return awaitsCommits && window.isOverloaded;
    }

    /** Returns whether a new command is accepted. If not, records the refusal. */
    boolean tryAdmit(long maxWaitNanos) {
        if (previous == null || !(window.isAtSendLimit() || awaitsCommits())) {
            return true;
        }
        long now = link.nanoTime();
        Duration timeout = link.requestTimeout();
        long measured = now - previous.begunAt;
        boolean isMeasured = measured >= SessionTime.SAMPLE.of(timeout);
        long nanosPerCommand = measured / (window.oldest() - previous.firstSequence + 1);
        if (!window.isAtSendLimit()) { // one of many sessions, whose share is less than the smallest send window
            long allowed = Math.max(maxWaitNanos / 4, maxWaitNanos - SessionTime.NODE_QUEUE.of(timeout));
            boolean hasEnded = now - leaderRefusedAt >= timeout.toNanos();
            return hasEnded || !isMeasured || nanosPerCommand <= allowed / window.size();
        }
        long wait = awaitsCommits ? maxWaitNanos : Math.min(maxWaitNanos, SessionTime.LONGEST_BACKLOG.of(timeout));
        if (now - refusedAt >= SessionTime.PAUSE.of(timeout)) {
            refusedWaitNanos = 0;
        }
        if (isMeasured && nanosPerCommand > wait / window.size()) {
            refusedWaitNanos = Math.max(refusedWaitNanos, wait);
        }
        boolean isAccepted = wait > refusedWaitNanos;
        refusedAt = isAccepted ? refusedAt : now;
        return isAccepted;
    }
}
