package io.raftkit.consensus;

import io.raftkit.model.RequestId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Linearizable reads that wait until a majority has confirmed that this server still leads (ReadIndex, diss. 6.4).
 *
 * <p>Only responses to a round of heartbeats that began after the read arrived confirm it: a response to an earlier
 * round may have been sent before another leader was elected.
 *
 * <p>A read that arrives soon after a round has begun waits for the next one, so that many reads share a round. If no
 * round is pending, one begins at once.
 */
final class ReadRounds {
    /**
     * Minimum time between the beginnings of two heartbeat rounds for reads, while one is unconfirmed: short compared
     * to a network round trip, long compared to the cost of a message.
     */
    static final long MIN_INTERVAL_NANOS = 50_000;

    /** Time after which a round that is not confirmed asks all members, not only a majority. */
    static final long ASK_ALL_AFTER_NANOS = 2_000_000;

    private record Waiting(long round, long index, List<RequestId> requests, long begunAt) {}

    private final Deque<Waiting> waiting = new ArrayDeque<>();

    /** Reads that wait for the next round to begin. */
    private final List<RequestId> next = new ArrayList<>();

    private long nextAt;
    private long round;

    /** The last round in which all members were asked because an earlier one was not confirmed in time. */
    private long allAskedIn;

    long round() {
        return round;
    }

    /** Starts a heartbeat round without adding reads to it, and returns its number. */
    long next() {
        return ++round;
    }

    /** Adds reads to the next round. */
    void add(List<RequestId> requests) {
        next.addAll(requests);
    }

    /** Whether no read waits. */
    boolean isEmpty() {
        return next.isEmpty() && waiting.isEmpty();
    }

    /** Whether a heartbeat round must begin now for the reads that wait for one. */
    boolean isDue(long now) {
        return !next.isEmpty() && (waiting.isEmpty() || now >= nextAt);
    }

    /** Whether all members must be asked now, because a majority has not confirmed a round in time. */
    boolean isOverdue(long now) {
        return now >= overdueAt();
    }

    /** Records that all members were asked to confirm the latest round. */
    void askedAll() {
        allAskedIn = round;
    }

    private long overdueAt() {
        boolean isAsked = waiting.isEmpty() || allAskedIn == round;
        return isAsked ? Long.MAX_VALUE : waiting.getFirst().begunAt() + ASK_ALL_AFTER_NANOS;
    }

    /** The deadline for starting the next round or asking all members, in nanoseconds. */
    long deadline() {
        return Math.min(next.isEmpty() ? Long.MAX_VALUE : nextAt, overdueAt());
    }

    /**
     * Starts a round for the waiting reads. When it is confirmed, a state machine that has applied {@code index} may
     * answer them.
     *
     * @return the reads of the round
     */
    List<RequestId> begin(long index, long now) {
        round++;
        waiting.addLast(new Waiting(round, index, List.copyOf(next), now));
        next.clear();
        nextAt = now + MIN_INTERVAL_NANOS;
        return waiting.getLast().requests();
    }

    /** Releases the reads of all rounds up to {@code confirmed}, which a majority has answered. */
    void confirmed(long confirmed, Outbox outbox) {
        while (!waiting.isEmpty() && waiting.getFirst().round() <= confirmed) {
            Waiting done = waiting.removeFirst();
            outbox.add(new Effect.ReadReady(done.requests(), done.index()));
        }
    }

    /** Removes and returns all reads that are not confirmed. */
    List<RequestId> takeAll() {
        List<RequestId> all = new ArrayList<>();
        waiting.forEach(one -> all.addAll(one.requests()));
        all.addAll(next);
        waiting.clear();
        next.clear();
        return all;
    }
}
