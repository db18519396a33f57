package io.raftkit.runtime.apply;

/**
 * Limits the time for applying one batch of entries, without reading the clock for each entry. Otherwise a slow state
 * machine would delay queries, and a state on disk would pile up changes without committing them.
 */
final class BatchTime {
    /** A batch ends early after this time. */
    static final long MAX_NANOS = 20_000_000;

    private static final int MAX_ENTRIES_BETWEEN_CHECKS = 64;

    /** Beside an entry that takes this long, two readings of the clock cost nothing that matters. */
    private static final long SLOW_ENTRY_NANOS = 10_000;

    private static final int MAX_RECENT_ENTRIES = 1 << 16;

    private long fitting = MAX_ENTRIES_BETWEEN_CHECKS;
    private long recentEntries;
    private long recentNanos;

    /** How many entries to apply before the clock is read again: fewer while entries are slow. */
    int entriesBetweenChecks() {
        return (int) Math.max(1, Math.min(MAX_ENTRIES_BETWEEN_CHECKS, fitting));
    }

    /** Whether the recent entries were slow on average, including the callbacks of their futures. */
    boolean isSlow() {
        return recentNanos > SLOW_ENTRY_NANOS * recentEntries;
    }

    void applied(int entries, long nanos) {
        int decay = recentEntries > MAX_RECENT_ENTRIES ? 2 : 1;
        recentEntries = recentEntries / decay + entries;
        recentNanos = recentNanos / decay + nanos;
        // At most double the estimate, because one quick entry among slow ones says little about the next.
        fitting = Math.min(2L * Math.max(entries, entriesBetweenChecks()), MAX_NANOS * entries / Math.max(1, nanos));
    }
}
