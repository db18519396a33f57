package io.raftkit.consensus;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of a step, and holds back messages that must not leave before a write is durable.
 *
 * <p>Two rules apply to each {@link Effect.Send}:
 *
 * <ul>
 * <li>A message with a term leaves only when that term is durable. This includes RequestVote: a candidate that won,
 *       crashed and restarted one term earlier could otherwise win the same term again.
 * <li>An acknowledgement leaves only when everything written before it is durable.
 * </ul>
 *
 * <p>{@link Effect.Replicate}, {@link Effect.SendSnapshot} and {@link Effect.FetchSnapshot} also send messages with a
 * term, and are not held here: {@link Leader} and {@link Follower} add them only when the term is durable.
 *
 * <p>The number of held messages stays bounded however slow the disk is: a repeated response replaces the one before,
 * and forwarded requests of clients have no term and are never held.
 */
final class Outbox {
    static final long NANOS_PER_MICRO = 1000;

    /** A message that has waited since the time {@code at} for the write {@code sequence} to become durable. */
    private record Held(long sequence, Effect.Send send, long at) {}

    /** A pending write: when it began, and the last entry of the current log that it makes durable. */
    private record Write(long sequence, long lastIndex, long at) {}

    private final NodeId self;
    private final Deque<Held> untilTermIsDurable = new ArrayDeque<>();
    private final Deque<Held> untilWritten = new ArrayDeque<>();
    private final Deque<Message> toSelf = new ArrayDeque<>();
    private final Deque<Write> writes = new ArrayDeque<>();
    private List<Effect> effects = new ArrayList<>();
    private long sequence;
    private long termSequence;
    private long durableSequence;
    private long durableIndex;
    private long now;
    private long lastWrittenAt = Long.MIN_VALUE;

    Outbox(NodeId self, long durableIndex, long now) {
        this.self = self;
        this.durableIndex = durableIndex;
        this.now = now;
    }

    void now(long time) {
        now = time;
    }

    /** Nanoseconds since the oldest pending write began; 0 if none is pending. */
    long oldestWriteWaits() {
        return writes.isEmpty() ? 0 : now - writes.getFirst().at();
    }

    /** Records that a part of the pending writes is stored. */
    void progressed() {
        lastWrittenAt = now;
    }

    /** Nanoseconds for which writes have been pending and nothing was stored; 0 if none is pending. */
    long timeWithoutProgress() {
        return writes.isEmpty() ? 0 : now - Math.max(writes.getFirst().at(), lastWrittenAt);
    }

    boolean hasPendingWrites() {
        return !writes.isEmpty();
    }

    void add(Effect effect) {
        effects.add(effect);
    }

    /** Sends a message when the current term is durable. Clients' requests have no term and leave at once. */
    void send(NodeId to, Message message) {
        boolean isClientRequest = message instanceof Message.ForwardProposals || message instanceof Message.ReadIndex;
        hold(untilTermIsDurable, isClientRequest ? 0 : termSequence, to, message);
    }

    /** Sends a vote or an acknowledgement when everything written so far is durable (diss. 3.8). */
    void sendWhenDurable(NodeId to, Message message) {
        hold(untilWritten, sequence, to, message);
    }

    private void hold(Deque<Held> queue, long until, NodeId to, Message message) {
        Effect.Send send = new Effect.Send(to, message);
        if (until <= durableSequence) {
            release(send);
        } else {
            dropRepeated(queue, until, send);
            queue.addLast(new Held(until, send, now));
        }
    }

    /** Removes held messages that {@code later} repeats and that would leave together with it. */
    private static void dropRepeated(Deque<Held> queue, long until, Effect.Send later) {
        Iterator<Held> newestFirst = queue.descendingIterator();
        while (newestFirst.hasNext()) {
            Held held = newestFirst.next();
            if (held.sequence() != until) {
                return;
            }
            if (held.send().to().equals(later.to()) && isRepeated(held.send().message(), later.message())) {
                newestFirst.remove();
            }
        }
    }

    private static boolean isRepeated(Message earlier, Message later) {
        if (earlier instanceof Message.AppendEntriesResponse before
                && later instanceof Message.AppendEntriesResponse after) {
            return after.round() >= before.round() && after.equals(before.inRound(after.round()));
        }
        return (later instanceof Message.PreVoteResponse || later instanceof QuietMessage.Wake)
                && earlier.equals(later);
    }

    private void release(Effect.Send send) {
        if (send.to().equals(self)) {
            toSelf.addLast(send.message());
        } else {
            effects.add(send);
        }
    }

    /** Writes the hard state if it changed, and entries after removing those that follow {@code truncateAfter}. */
    void persist(@Nullable HardState hardState, long truncateAfter, List<LogEntry> entries, long lastIndex) {
        sequence++;
        if (hardState != null) {
            termSequence = sequence;
        }
        lowerLastIndexTo(truncateAfter);
        writes.addLast(new Write(sequence, lastIndex, now));
        effects.add(new Effect.Persist(sequence, hardState, truncateAfter, entries));
    }

    /** Replaces the log by a snapshot. The snapshot, and so every entry it covers, is already durable. */
    void reset(LogId lastIncluded) {
        sequence++;
        lowerLastIndexTo(lastIncluded.index());
        writes.addLast(new Write(sequence, lastIncluded.index(), now));
        durableIndex = lastIncluded.index();
        effects.add(new Effect.ResetLog(sequence, lastIncluded));
    }

    /**
     * Lowers the last index of all writes to {@code index}: the entries after it are no longer in the log, and must not
     * count as durable when a pending write completes.
     */
    private void lowerLastIndexTo(long index) {
        durableIndex = Math.min(durableIndex, index);
        for (int i = writes.size(); i > 0 && index != Effect.Persist.NO_TRUNCATION; i--) {
            Write write = writes.removeFirst();
            writes.addLast(new Write(write.sequence(), Math.min(write.lastIndex(), index), write.at()));
        }
    }

    /** Releases the messages that waited for the write {@code upTo} or one before it. */
    void persisted(long upTo) {
        if (upTo > sequence) {
            throw new IllegalStateException("write " + upTo + " is durable, but only " + sequence + " were asked for");
        }
        durableSequence = Math.max(durableSequence, upTo);
        while (!writes.isEmpty() && writes.getFirst().sequence() <= durableSequence) {
            durableIndex = Math.max(durableIndex, writes.removeFirst().lastIndex());
            lastWrittenAt = now;
        }
        releaseFrom(untilTermIsDurable);
        releaseFrom(untilWritten);
    }

    private void releaseFrom(Deque<Held> queue) {
        while (!queue.isEmpty() && queue.getFirst().sequence() <= durableSequence) {
            Held held = queue.removeFirst();
            release(
                    held.send().message() instanceof Message.AppendEntriesResponse response
                            ? new Effect.Send(held.send().to(), response.afterDisk((now - held.at()) / NANOS_PER_MICRO))
                            : held.send());
        }
    }

    /** The last entry up to which the log is durable. */
    long durableIndex() {
        return durableIndex;
    }

    /** Whether the current term and vote are durable. */
    boolean isTermDurable() {
        return termSequence <= durableSequence;
    }

    /** The next message that this server has sent to itself; null if there is none. */
    @Nullable
    Message nextToSelf() {
        return toSelf.pollFirst();
    }

    List<Effect> take() {
        List<Effect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }
}
