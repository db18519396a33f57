package io.raftkit.session;

import io.raftkit.spi.SessionLink;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a session accepts further commands while its send window is full because the leader is overloaded.
 *
 * <p>A bulk load that bounds its pending commands should see no refusals, but an unbounded producer must not queue
 * minutes of work. So commands are accepted while the pending ones take at most 1.5 times {@code requestTimeout} at the
 * measured rate of answers; the extra half allows for errors of the measurement. After a refusal, none is accepted
 * until the producer pauses.
 *
 * <p>Not thread-safe: the lock of its {@link ClientSession} guards it.
 */
final class SessionBacklog {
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

    private boolean isRefusing;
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
            isRefusing = false;
        } else if (current == null || window.oldest() - current.firstSequence >= current.commands) {
            Round next = new Round(link.nanoTime(), window.oldest(), window.size());
            previous = current == null ? next : current;
            current = next;
        }
    }

    /** Whether a new command is accepted. If not, the refusal is recorded. */
    boolean admits() {
        if (!window.isAtSendLimit() || previous == null) {
            return true;
        }
        long now = link.nanoTime();
        long timeout = link.requestTimeout().toNanos();
        long measured = now - previous.begunAt;
        long nanosPerCommand = measured / (window.oldest() - previous.firstSequence + 1);
        boolean isTooLong = measured >= timeout / 10 && nanosPerCommand > (timeout + timeout / 2) / window.size();
        isRefusing = isTooLong || (isRefusing && now - refusedAt < timeout / 5);
        if (isRefusing) {
            refusedAt = now;
        }
        return !isRefusing;
    }
}
