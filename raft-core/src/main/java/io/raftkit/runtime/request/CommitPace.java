package io.raftkit.runtime.request;

import java.time.Duration;

/**
 * Decides from the latency of commands how many bytes may be on the way to a commit (ADR 0067).
 *
 * <p>The limit is what the measured rate delivers in the {@linkplain #allowedNanos allowed time}. So it grows while
 * commands take less than that time, and shrinks while they take more. Times in comments are those of the default
 * {@code requestTimeout}.
 *
 * <p>The lock of its {@link CommitBacklog} guards {@link #restart} and {@link #measure}; the rest is thread-safe.
 */
final class CommitPace {
    /** The least limit while commands do not queue, because the measured rate is then only that of the clients. */
    private static final long GUESS_BYTES = 2 << 20;

    /** Only prevents an overflow. */
    private static final double MAX_GAIN = 1e6;

    /**
     * What a commit, or an answer of the leader, shows.
     *
     * @param latency the time of the newest of its commands
     * @param longestLatency the time of the oldest one
     * @param isAlone whether it was a single command that had the links and disks to itself
     * @param bytes all bytes that were settled during {@code latency}
     * @param ownBytes the part of them that belongs to this group
     * @param sendNanos the time in which those bytes had been admitted
     * @param gap for how long no command was settled before
     */
    record Sample(
            long latency, long longestLatency, boolean isAlone, long bytes, long ownBytes, long sendNanos, long gap) {}

    /**
     * The bytes that may be on the way. A standalone node is a host with one group.
     *
     * @param host the limit for all groups of the host together
     * @param group the limit for this group. It matters if the transport lets the groups take turns
     * @param proven what this group may have whatever the others have, because its own commands are fast
     */
    record Limits(long host, long group, long proven) {}

    private final long timeoutNanos;
    private boolean isLeader;
    private long guessBytes = GUESS_BYTES;

    /** The latency without a backlog: the lowest since a command was alone. */
    private long baseNanos;

    /** Stands in for {@link #baseNanos} if syncs become slow while no command is ever alone. */
    private long syncNanos;

    private long throttledUntil;
    private long measuredAt;

    /** The end of the last 3 s or more in which commands of this group were on the way, and none was settled. */
    private long stallEndedAt;

    private volatile long lastLatency;
    private volatile Limits limits = new Limits(GUESS_BYTES, GUESS_BYTES, 0);

    /** In bytes per nanosecond. */
    private volatile double rate;

    /** The lower of the last two latencies, because one may have been a stall; 0 unless commands queue. */
    private volatile long lastingLatency;

    private volatile boolean exceedsAllowed;

    /** Until when commands count as queuing for the links or disks. */
    private volatile long saturatedUntil;

    CommitPace(Duration requestTimeout, long now) {
        this.timeoutNanos = requestTimeout.toNanos();
        this.saturatedUntil = now;
        this.throttledUntil = now;
        this.measuredAt = now;
        this.stallEndedAt = now;
    }

    Limits limits() {
        return limits;
    }

    long lastLatency() {
        return lastLatency;
    }

    /** How long a command will take behind this many bytes; 0 unless commands queue. */
    long expectedNanos(long bytesAhead) {
        return Math.min(lastingLatency, (long) (bytesAhead / rate));
    }

    /** Whether the last two measurements are recent, and show more latency than is allowed. */
    boolean isTooSlow(long now) {
        return exceedsAllowed && isSaturated(now);
    }

    /** Whether commands queued at the last measurement. */
    boolean hasQueued() {
        return lastingLatency > 0;
    }

    boolean isSaturated(long now) {
        return now - saturatedUntil < 0;
    }

    /**
     * Records that a command has found no room. The limit then keeps the latency low, which hides the saturation. That
     * ends under a light load, because fast commands that fill the limit raise it, and no fast command lowers it.
     */
    void full(long now) {
        if (isSaturated(now)) {
            saturatedUntil = now + 3 * timeoutNanos / 10;
        }
    }

    void measure(Sample sample, boolean isRefusing, long now) {
        long latency = sample.latency();
        long queuedNanos = 3 * unloadedNanos() + timeoutNanos / 100;
        if (!sample.isAlone() && sample.longestLatency() > queuedNanos) {
            saturatedUntil = now + 3 * timeoutNanos / 10;
        }
        boolean isSaturated = isSaturated(now);
        baseNanos = sample.isAlone() ? latency : Math.min(baseNanos, latency);
        syncNanos = Math.min(latency, nextSyncNanos(sample.gap(), isRefusing, now));
        if (!repeatsStall(sample, now)) {
            lastingLatency = isSaturated ? Math.min(latency, lastLatency) : 0;
        }
        exceedsAllowed = lastingLatency > allowedNanos();
        lastLatency = latency;

        // Delayed acknowledgements arrive faster than their commands were sent.
        double nanos = 1.0 + (isSaturated ? Math.max(latency, sample.sendNanos()) : latency);
        rate = sample.bytes() / nanos;
        double gain = Math.min(MAX_GAIN, allowedNanos() / nanos);
        Limits least = limits; // a command that has not queued shows only the rate of the clients
        if (!isSaturated || !(isLeader || isRefusing)) { // the leader sees a forwarded burst early, and gives it turns
            least = new Limits(guessBytes, guessBytes, 0);
        } else if (latency > queuedNanos) {
            least = new Limits(0, 0, 0);
        }
        limits = new Limits(
                Math.max(least.host(), (long) (gain * sample.bytes())),
                Math.max(least.group(), (long) (gain * sample.ownBytes())),
                gain < 2 ? 0 : 2 * sample.ownBytes());
    }

    /** Whether the sample only shows a stall again that has ended. Its commands are settled in many steps. */
    private boolean repeatsStall(Sample sample, long now) {
        boolean endsStall = Math.min(sample.longestLatency(), now - measuredAt) > 3 * timeoutNanos / 10;
        measuredAt = now;
        stallEndedAt = endsStall ? now : stallEndedAt;
        return !endsStall && sample.latency() > now - stallEndedAt;
    }

    /**
     * Approaches the time between two commits. On a throttled disk, that time grows with the limit, and a sync of 3 s
     * would cause an election. So the estimate grows slowly, and begins again after a gap of 1.5 s: at once, or
     * after 30 s if the node refuses commands.
     */
    private long nextSyncNanos(long gap, boolean isRefusing, long now) {
        boolean isTooLong = gap > 3 * timeoutNanos / 20;
        if (isTooLong && isRefusing) {
            throttledUntil = now + 3 * timeoutNanos;
        }
        if (isTooLong || (isRefusing && now - throttledUntil < 0)) {
            return 0;
        }
        return Math.max(syncNanos, Math.min(gap, syncNanos + gap / 4));
    }

    private long unloadedNanos() {
        return Math.max(baseNanos, syncNanos);
    }

    /**
     * How long commands may take: 1 s at the leader. A forwarded command takes twice that, because its answer queues on
     * the same link as its entry, so a follower allows 3 s. Latency alone is no overload, so slow syncs and long links
     * get more.
     */
    private long allowedNanos() {
        return Math.max((isLeader ? 1 : 3) * timeoutNanos / 10, 3 * unloadedNanos());
    }

    /** Forgets the rate, because the leader has changed. */
    void restart(boolean isLeaderNow, int followers, long now) {
        isLeader = isLeaderNow;
        guessBytes = isLeader || followers <= 2 ? GUESS_BYTES : GUESS_BYTES / 2; // theirs add up at the leader
        limits = new Limits(guessBytes, guessBytes, 0);
        lastingLatency = 0;
        lastLatency = 0;
        saturatedUntil = now;
    }
}
