package io.raftkit.consensus;

/**
 * A server that has just restarted replays its log and is still being JIT-compiled, so it is the last choice for
 * leader. This is only a preference: it still votes, campaigns, and takes over when it is asked.
 */
final class WarmUp {
    private static final long NANOS = 60_000_000_000L;

    /** Shorter logs need no warm-up: there is little to replay, and the other servers' JVMs are still cold too. */
    private static final long MIN_ENTRIES = 100_000;

    private long endsAt = Long.MIN_VALUE;
    private long entries;

    /**
     * Begins the warm-up period of a server that has started or reconnected with a log that ends at {@code lastIndex}.
     */
    void begin(long lastIndex, long now) {
        entries = lastIndex;
        endsAt = now + NANOS;
    }

    boolean isUnderWay(Server observer) {
        return entries >= MIN_ENTRIES / observer.settings.thresholdDivisor() && observer.now() < endsAt;
    }
}
