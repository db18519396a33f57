package io.raftkit.session;

import io.raftkit.model.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a session from the first undecided one on, and which of them must be sent. Attempts to send a command
 * are numbered in their order, so the answer to a later request shows which attempts are lost.
 *
 * <p>Not thread-safe: the lock of its {@link ClientSession} guards it.
 */
final class CommandWindow {
    private static final int MAX_PENDING = 16_000;

    /** The commands from the first undecided one on, without gaps. */
    private final Deque<Command> pending = new ArrayDeque<>();

    /** The pending commands that must be sent now, in order. */
    private final Deque<Command> unsent = new ArrayDeque<>();

    private long pendingBytes;
    private long lastSequence;
    private long lastAttempt;
    private boolean isSending;

    /** Attempts before this one have arrived or are lost, because requests arrive in their order. */
    private long arrived;

    int size() {
        return pending.size();
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /** The sequence number of the oldest command without an answer; 0 if there is none. */
    long oldest() {
        return pending.isEmpty() ? 0 : pending.getFirst().sequence;
    }

    /** All commands up to this sequence number have their answers. */
    long answered() {
        return lastSequence - pending.size();
    }

    /** Whether the command fits. An empty window takes a command of any length. */
    boolean hasRoomFor(Bytes command, long maxBytes) {
        return pending.isEmpty() || (pendingBytes + command.length() <= maxBytes && pending.size() < MAX_PENDING);
    }

    /** Gives the command the next sequence number, and queues it for sending. */
    Command add(Bytes command) {
        Command next = new Command(++lastSequence, command, pending.peekLast());
        pending.addLast(next);
        unsent.addLast(next);
        pendingBytes += command.length();
        return next;
    }

    /** Whether a thread is sending commands: the last call of {@link #takeUnsent} has returned one. */
    boolean isSending() {
        return isSending;
    }

    /** Begins an attempt for the next command that must be sent; null if there is none. */
    @Nullable
    Command takeUnsent() {
        Command next = unsent.pollFirst();
        isSending = next != null;
        if (next != null) {
            next.attempt = ++lastAttempt;
        }
        return next;
    }

    /** The first attempt that a request which is sent now may overtake. */
    long nextAttempt() {
        return isSending ? lastAttempt : lastAttempt + 1;
    }

    /** Records that the attempts before this one have arrived or are lost. */
    void arrivedBefore(long attempt) {
        arrived = Math.max(arrived, attempt);
    }

    /** Records that the outcome of a command is known, and moves the window to the first undecided one. */
    void decided(Command command) {
        command.isDecided = true;
        while (!pending.isEmpty() && pending.getFirst().isDecided) {
            pendingBytes -= pending.removeFirst().bytes.length();
        }
        if (!pending.isEmpty()) {
            pending.getFirst().previous = null;
        }
    }

    /** Queues all commands whose last attempt has failed or is lost. They are sent together, to arrive in order. */
    void queueAgain() {
        unsent.clear();
        for (Command command : pending) {
            if (command.isInFlight() && command.attempt < arrived) {
                command.attempt = 0;
                command.isUncertain = true; // its answer may be late
            }
            if (!command.isInFlight() && !command.isDecided) {
                unsent.addLast(command);
            }
        }
    }

    /** Removes all commands, and returns them. */
    List<Command> removeAll() {
        List<Command> removed = List.copyOf(pending);
        pending.clear();
        unsent.clear();
        return removed;
    }
}
