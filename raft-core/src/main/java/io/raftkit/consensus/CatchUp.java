package io.raftkit.consensus;

/**
 * Decides whether a new server has caught up and may vote (diss. 4.2.1). Replication to it is divided into rounds: each
 * ends when the server has all entries that the leader had when the round began. A round shorter than an election
 * timeout shows that the server keeps up, and that commits will not have to wait for it.
 */
final class CatchUp {
    private static final int MAX_ROUNDS = 10;

    private final long electionTimeout;
    private long target;
    private long begunAt;
    private int rounds;
    private boolean isDone;

    CatchUp(long target, long now, long electionTimeout) {
        this.target = target;
        this.begunAt = now;
        this.electionTimeout = electionTimeout;
    }

    /**
     * Records that the server has all entries up to {@code matchIndex}, while the leader's log ends at
     * {@code lastIndex}.
     */
    void progressed(long matchIndex, long lastIndex, long now) {
        if (!isDone && matchIndex >= target) {
            isDone = now - begunAt < electionTimeout;
            rounds++;
            target = lastIndex;
            begunAt = now;
        }
    }

    /** Whether the server has caught up. */
    boolean isDone() {
        return isDone;
    }

    /** Whether the leader appends entries faster than the server receives them. */
    boolean isTooSlow() {
        return !isDone && rounds >= MAX_ROUNDS;
    }
}
