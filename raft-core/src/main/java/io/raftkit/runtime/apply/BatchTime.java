package io.raftkit.runtime.apply;

/**
 * Limits the time for applying one batch of entries, without reading the clock for each entry. Otherwise a slow state
 * machine would delay queries, and a state on disk would pile up changes without committing them.
 */
final class BatchTime {
    /** A batch ends early after this time. */
    static final long MAX_NANOS = 20_000_000;

    private static final int MAX_ENTRIES_BETWEEN_CHECKS = 64;

    private long fitting = MAX_ENTRIES_BETWEEN_CHECKS;

    /** How many entries to apply before the clock is read again: fewer while entries are slow. */
    int entriesBetweenChecks() {
        return (int) Math.max(1, Math.min(MAX_ENTRIES_BETWEEN_CHECKS, fitting));
    }

    void applied(int entries, long nanos) {
        // At most double the estimate, because one quick entry among slow ones says little about the next.
        fitting = Math.min(2L * Math.max(entries, entriesBetweenChecks()), MAX_NANOS * entries / Math.max(1, nanos));
    }
}
