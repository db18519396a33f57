package io.raftkit.runtime.admission;

import io.raftkit.model.RaftConfig;

/**
 * Decides from the latency of commands how many bytes may be on the way to a commit (ADR 0067).
 *
 * <p>The limit is what the measured rate delivers in the {@linkplain #allowedNanos allowed time}. So it grows while
 * commands take less than that time, and shrinks while they take more.
 *
 * <p>The lock of its {@link CommitBacklog} guards {@link #restart}, {@link #measure} and {@link #allowedNanos}; the
 * rest is thread-safe.
 */
final class CommitPace {
    /** The least limit while commands do not queue, because the measured rate is then only that of the clients. */
    private static final long GUESS_BYTES = 2 << 20;

    /** Only prevents an overflow. */
    private static final double MAX_GAIN = 1e6;

    /** Only a slow command leaves {@code LIGHT}, and a light load always leads back to it. */
    enum State {
        /** No command has queued for the links or disks for 3 s. The limit is at least the guess. */
        LIGHT,
        /** Commands have queued. One that has queued sets the limit; any other can only raise it. */
        SATURATED,
        /** Saturated, and the last two commands took longer than is allowed. The next faster one ends this. */
        TOO_SLOW
    }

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
    private volatile boolean isLeader;
    private long guessBytes;

    /** The latency without a backlog: the lowest since a command was alone. */
    private long baseNanos;

    /** Stands in for {@link #baseNanos} if syncs become slow while no command is ever alone. */
    private long syncNanos;

    /** Whether a command has taken longer than the timeout since one was alone. */
    private boolean hasTimedOut;

    private long throttledUntil;
    private long measuredAt;

    /** The end of the last 3 s or more in which commands of this group were on the way, and none was settled. */
    private long stallEndedAt;

    private volatile long lastLatency;
    private volatile Limits limits;

    /** In bytes per nanosecond. */
    private volatile double rate;

    /** The lower of the last two latencies, because one may have been a stall; 0 unless commands queue. */
    private volatile long lastingLatency;

    private volatile boolean exceedsAllowed;
    private volatile long saturatedUntil;

    CommitPace(long timeoutNanos, long now) {
        this.timeoutNanos = timeoutNanos;
        this.guessBytes = guess(GUESS_BYTES);
        this.limits = new Limits(guessBytes, guessBytes, 0);
        this.saturatedUntil = now;
        this.throttledUntil = now;
        this.measuredAt = now;
        this.stallEndedAt = now;
    }

    /** A guess is for the default timeout. A shorter one shortens all allowed times, and so the bytes that they hold. */
    private long guess(long bytes) {
        return (long) (bytes
                * Math.min(
                        1,
                        (double) timeoutNanos
                                / RaftConfig.DEFAULTS.requestTimeout().toNanos()));
    }

    Limits limits() {
        return limits;
    }

    boolean isLeader() {
        return isLeader;
    }

    long lastLatency() {
        return lastLatency;
    }

    /** How long a command will take behind this many bytes; 0 unless commands queue. */
    long expectedNanos(long bytesAhead) {
        return Math.min(lastingLatency, (long) (bytesAhead / rate));
    }

    State state(long now) {
        return now - saturatedUntil >= 0 ? State.LIGHT : exceedsAllowed ? State.TOO_SLOW : State.SATURATED;
    }

    /** Whether commands queued at the last measurement. */
    boolean hasQueued() {
        return lastingLatency > 0;
    }

    /**
     * Records that a command has found no room. The limit then keeps the latency low, which hides the saturation. That
     * ends under a light load, because fast commands that fill the limit raise it, and no fast command lowers it.
     */
    void full(long now) {
        if (state(now) != State.LIGHT) {
            saturatedUntil = now + AdmissionTime.SATURATION.of(timeoutNanos);
        }
    }

    void measure(Sample sample, boolean isRefusing, long now) {
        long latency = sample.latency();
        long queuedNanos = usualNanos() + AdmissionTime.QUEUING.of(timeoutNanos);
        if (!sample.isAlone() && sample.longestLatency() > queuedNanos) {
            saturatedUntil = now + AdmissionTime.SATURATION.of(timeoutNanos);
        }
        boolean isSaturated = state(now) != State.LIGHT;
        baseNanos = sample.isAlone() ? latency : Math.min(baseNanos, latency);
        measureSync(sample, now);
        hasTimedOut = !sample.isAlone() && (hasTimedOut || latency > timeoutNanos);
        boolean endsStall = Math.min(sample.longestLatency(), now - measuredAt) > AdmissionTime.STALL.of(timeoutNanos);
        measuredAt = now;
        stallEndedAt = endsStall ? now : stallEndedAt;
        if (endsStall || latency <= now - stallEndedAt) { // the commands of one stall are settled in many steps
            lastingLatency = isSaturated ? Math.min(latency, lastLatency) : 0;
        }
        exceedsAllowed = lastingLatency > allowedNanos();
        lastLatency = latency;

        // Delayed acknowledgements arrive faster than their commands were sent.
        double nanos = 1.0 + (isSaturated ? Math.max(latency, sample.sendNanos()) : latency);
        rate = sample.bytes() / nanos;
        double gain = Math.min(MAX_GAIN, allowedNanos() / nanos);
        // A follower is generous until it refuses, so that a burst waits at the leader, which serves the oldest first.
        Limits least = limits;
        if (!isSaturated || !(isLeader || isRefusing)) {
            least = new Limits(guessBytes, guessBytes, 0);
        } else if (latency > Math.min(queuedNanos, allowedNanos())) {
            least = new Limits(0, 0, 0);
        }
        limits = new Limits(
                Math.max(least.host(), (long) (gain * sample.bytes())),
                Math.max(least.group(), (long) (gain * sample.ownBytes())),
                gain < 2 ? 0 : 2 * sample.ownBytes());
    }

    /**
     * Approaches the time between two commits. On a throttled disk, that time grows with the limit, and a sync of 3 s
     * would cause an election. So the estimate grows slowly. After a gap of 1.5 s it begins again, and for 30 s it
     * stays so low that no batch takes 3 s.
     */
    private void measureSync(Sample sample, long now) {
        long gap = sample.gap();
        if (gap > AdmissionTime.LONGEST_SYNC.of(timeoutNanos)) {
            throttledUntil = now + AdmissionTime.THROTTLED.of(timeoutNanos);
            syncNanos = 0;
            return;
        }
        long longest = now - throttledUntil < 0 ? AdmissionTime.THROTTLED_SYNC.of(timeoutNanos) : Long.MAX_VALUE;
        long grown = Math.max(syncNanos, Math.min(gap, syncNanos + gap / 4));
        syncNanos = Math.min(sample.latency(), Math.min(grown, longest));
    }

    /**
     * Three times the latency without a backlog, but less than the timeout: that latency may have been a stall, and a
     * backlog in which all commands time out would never show a lower one. The margin is small at first, because a
     * command may need two slow syncs. Once one has timed out, only half of the time up to the timeout is allowed.
     */
    private long usualNanos() {
        long unloaded = Math.max(baseNanos, syncNanos);
        long halfway = unloaded / 2 + timeoutNanos / 2;
        long longest = hasTimedOut ? halfway : Math.max(halfway, AdmissionTime.LONGEST_BACKLOG.of(timeoutNanos));
        return Math.min(3 * unloaded, longest);
    }

    /** How long commands may take. Latency alone is no overload, so slow syncs and long links get more. */
    long allowedNanos() {
        AdmissionTime least = isLeader ? AdmissionTime.SHORT_BACKLOG : AdmissionTime.FORWARDED_BACKLOG;
        return Math.max(least.of(timeoutNanos), usualNanos());
    }

    /** Forgets the rate, because the leader has changed. */
    void restart(boolean isLeaderNow, int followers, long now) {
        isLeader = isLeaderNow;
        guessBytes = guess(isLeader || followers <= 2 ? GUESS_BYTES : GUESS_BYTES / 2); // theirs add up at the leader
        limits = new Limits(guessBytes, guessBytes, 0);
        lastingLatency = 0;
        lastLatency = 0;
        saturatedUntil = now;
    }
}
