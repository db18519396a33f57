package io.raftkit.consensus;

import io.raftkit.model.ClockReading;

/**
 * A leader's {@link Lease} as of one step of the core. It is immutable, so that another thread can answer reads by it.
 * The driver must replace it before it performs the effects of the next step, which may commit entries or hand the
 * leadership over.
 *
 * @param commitIndex the index that the state must have applied before it answers
 * @param countsFrom the start of the latest heartbeat round that a majority has answered
 * @param durationNanos how long the lease lasts from then on
 * @param steppedAt the monotonic clock at that step
 */
public record ReadLease(long commitIndex, ClockReading countsFrom, long durationNanos, long steppedAt) {
    /** Whether no other leader can have been elected by now. False if the monotonic clock has gone back. */
    public boolean isValidAt(ClockReading now) {
        return now.nanos() >= steppedAt && now.nanosSince(countsFrom) < durationNanos;
    }
}
