package io.raftkit.session;

import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.session.SessionRequest.KeepAlive;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The pending commands of a session, and which of them must be sent. A command is <i>decided</i> once the client knows
 * its outcome; the window begins at the oldest undecided command. Attempts to send a command are numbered in the order
 * of sending, so the answer to a later request shows which attempts are lost.
 *
 * <p>An attempt that has timed out may still be queued on a slow link, and its answer is lost. Resending all such
 * commands would keep that queue so long that none is answered in time. So after a timeout only the oldest commands are
 * resent, and the send window grows again as answers arrive promptly.
 *
 * <p>Not thread-safe: the lock of its {@link ClientSession} guards it.
 */
final class CommandWindow {
    private static final int MAX_PENDING = 16_000;
    private static final int MIN_REACH_COMMANDS = 32;
    private static final long MIN_REACH_BYTES = 256 << 10;
    private static final long UNLIMITED = Long.MAX_VALUE;

    /** The commands from the first one with an unknown outcome on, without gaps. */
    private final Deque<Command> pending = new ArrayDeque<>();

    /** The pending commands that must be sent now, in order. */
    private final Deque<Command> unsent = new ArrayDeque<>();

    /**
     * The sequence numbers of commands with a {@link Handle}, until the cluster has confirmed that it keeps their
     * results.
     */
    private final NavigableSet<Long> toKeep = new TreeSet<>();

    /** The send window in bytes, counted from the first pending command. */
    private long reachBytes = UNLIMITED;

    /** The send window in commands. It shrinks when an overloaded leader refuses a command. */
    private long reachCommands = MAX_PENDING;

    /**
     * Commands from this sequence number on are held back, because they would arrive after a missing command and not be
     * applied. Recomputed by {@link #queueAgain}.
     */
    private long gapAt = UNLIMITED;

    /** How many pending commands were sent as a Skip, which takes no room at the leader or in the send window. */
    private int skips;

    /** Whether the window is narrow because the leader refuses commands or answers late, not because it is missing. */
    boolean isOverloaded;

    private long addedBytes;
    private long pendingBytes;
    private long lastSequence;
    private long lastAttempt;
    private boolean isSending;

    /** Attempts with a lower number have arrived or are lost: a later request was answered, and none is reordered. */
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

    /** The cluster may discard the answers up to this sequence number. */
    long answered() {
        return toKeep.isEmpty() ? decidedUpTo() : Math.min(decidedUpTo(), toKeep.first() - 1);
    }

    private long decidedUpTo() {
        return lastSequence - pending.size();
    }

    /**
     * Records that a command with an unknown outcome has a {@link Handle}, so that other processes may send it and ask
     * for its result.
     */
    void hasHandle(Command command) {
        command.isUncertain = true;
        if (command.ticket == 0) { // the cluster keeps a PreparedCommand's result without being asked
            toKeep.add(command.sequence);
        }
    }

    boolean hasResultsToKeep() {
        return !toKeep.isEmpty() && toKeep.first() <= decidedUpTo();
    }

    /** The requests that make the cluster keep the results of the answered commands that have a {@link Handle}. */
    List<KeepAlive> requestsToKeep(long session) {
        List<KeepAlive> requests = new ArrayList<>();
        NavigableSet<Long> due = toKeep.headSet(decidedUpTo(), true);
        for (Long from = due.ceiling(0L); from != null; from = due.ceiling(from + Long.SIZE)) {
            long keep = 0;
            for (long sequence : toKeep.subSet(from, Math.min(from + Long.SIZE, decidedUpTo() + 1))) {
                keep |= 1L << (sequence - from);
            }
            requests.add(new KeepAlive(session, answered(), from, keep));
        }
        return requests;
    }

    /**
     * Records that the cluster keeps these results, so that {@link #answered} may advance past them. Clearing the whole
     * range is safe: its commands were decided already, so none has received a handle since.
     */
    void kept(KeepAlive request) {
        long end = request.keepFrom() + Long.SIZE - Long.numberOfLeadingZeros(request.keep());
        toKeep.subSet(request.keepFrom(), end).clear();
    }

    /** Withdraws a command if no attempt can have had an effect, and returns the reason for its failure. */
    Optional<RaftException> withdraw(Command command) {
        Optional<RaftException> reason = command.withdraw(isOverloaded);
        if (reason.isPresent()) {
            pendingBytes -= command.bytes.length();
            command.bytes = Bytes.EMPTY;
        }
        return reason;
    }

    /** Whether the command fits. An empty window takes a command of any length. */
    boolean hasRoomFor(Bytes command, long maxBytes) {
        return pending.isEmpty() || (pendingBytes + command.length() <= maxBytes && pending.size() < MAX_PENDING);
    }

    /** Whether a further command would have to wait here, because the leader has no room for it. */
    boolean isAtSendLimit() {
        return pending.size() - skips >= reachCommands;
    }

    /** Gives the command the next sequence number, and queues it for sending. */
    Command add(Bytes command, long ticket, CompletableFuture<Bytes> answer) {
        Command next = new Command(++lastSequence, ticket, command, pending.peekLast(), answer);
        next.offset = addedBytes;
        addedBytes += command.length();
        pending.addLast(next);
        unsent.addLast(next);
        pendingBytes += command.length();
        return next;
    }

    /** Whether a thread is sending commands: the last call of {@link #takeUnsent} has returned one. */
    boolean isSending() {
        return isSending;
    }

    /** Starts an attempt for the next command that must be sent; null if there is none. */
    @Nullable
    Command takeUnsent() {
        Command next = hasSendable() ? unsent.pollFirst() : null;
        isSending = next != null;
        if (next != null) {
            next.attempt = ++lastAttempt;
            skips += next.isWithdrawn && !next.isSkipped ? 1 : 0;
            next.isSkipped = next.isWithdrawn;
        }
        return next;
    }

    /**
     * Withdraws the next command to be sent if its deadline is before {@code answerAt}. An overloaded leader would
     * otherwise spend its capacity on the oldest commands, for which nobody waits any more.
     */
    void withdrawIfLate(long answerAt) {
        Command next = unsent.peekFirst();
        if (next != null && next.hasDeadline && next.deadline - answerAt < 0) {
            var _ = withdraw(next);
        }
    }

    boolean hasSendable() {
        return !unsent.isEmpty() && (pending.isEmpty() || isInReach(unsent.getFirst(), pending.getFirst()));
    }

    private boolean isInReach(Command next, Command first) {
        boolean fits =
                next.offset - first.offset < reachBytes && next.sequence - first.sequence - skips < reachCommands;
        return (fits || next.isWithdrawn) && next.sequence < gapAt;
    }

    /** Shrinks the send window, because the leader had room only for the commands before this one. */
    void throttle(Command refused) {
        if (!refused.isDecided) {
            gapAt = Math.min(gapAt, refused.sequence);
            reachCommands = Math.min(reachCommands, Math.max(MIN_REACH_COMMANDS, refused.sequence - oldest() - skips));
        }
    }

    /** Shrinks the send window in bytes to its minimum, after an attempt has ended with an unknown outcome. */
    void narrow() {
        reachBytes = MIN_REACH_BYTES;
    }

    boolean isNarrowed() {
        return reachBytes != UNLIMITED || reachCommands < MAX_PENDING;
    }

    /** Grows the send window by a command that was answered promptly, so that it doubles with each round trip. */
    void widen(Command answered, long maxBytes) {
        if (gapAt == UNLIMITED && !answered.isSkipped) {
            reachCommands = Math.min(MAX_PENDING, reachCommands + 1);
        }
        reachBytes += reachBytes == UNLIMITED ? 0 : answered.bytes.length();
        if (reachBytes > maxBytes) {
            reachBytes = UNLIMITED;
        }
    }

    /**
     * The number of the first attempt that may reach the leader later than a request that is sent now. While another
     * thread is sending, that includes the attempt which it has just started.
     */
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
        gapAt = command.sequence >= gapAt ? UNLIMITED : gapAt;
        while (!pending.isEmpty() && pending.getFirst().isDecided) {
            Command first = pending.removeFirst();
            pendingBytes -= first.bytes.length();
            skips -= first.isSkipped ? 1 : 0;
        }
        if (pending.isEmpty()) {
            reachCommands = MAX_PENDING;
            isOverloaded = false;
        } else {
            pending.getFirst().previous = null;
        }
    }

    /** Queues all commands whose last attempt has failed or is lost. They are sent together, to arrive in order. */
    void queueAgain() {
        unsent.clear();
        for (Command command : pending) {
            if (command.isInFlight() && command.attempt < arrived) {
                command.attempt = 0;
                command.isUncertain = true; // the attempt may have been applied, with its answer still to come
            }
            if (!command.isInFlight() && !command.isDecided) {
                unsent.addLast(command);
            }
        }
        gapAt = firstOutOfOrder();
    }

    /**
     * The sequence number of the first command in flight that was sent ahead of an earlier undecided command, and so
     * will have to be sent again; {@code UNLIMITED} if there is none.
     */
    private long firstOutOfOrder() {
        long latest = 0;
        for (Command command : pending) {
            if (command.isDecided) {
                continue;
            }
            if (command.isInFlight() && command.attempt < latest) {
                return command.sequence;
            }
            latest = command.isInFlight() ? command.attempt : Long.MAX_VALUE;
        }
        return UNLIMITED;
    }

    /** Removes all commands, and returns them. */
    List<Command> removeAll() {
        List<Command> removed = List.copyOf(pending);
        pending.clear();
        unsent.clear();
        toKeep.clear();
        return removed;
    }
}
