package io.raftkit.consensus;

/**
 * Decides when a leader sends its commit index in a message of its own (a notice).
 *
 * <p>Entries carry the commit index, so a notice is only needed when all entries are committed. In a quiet cluster, the
 * leader then sends it at once. In a busy one, for instance with one client that writes again as soon as it has its
 * answer, the next entry is about to carry it: the leader waits a moment for that entry.
 *
 * <pre>
 *   quiet   entry . commit, notice . . . . . . . . . . entry . commit, notice
 *   busy    entry . commit, entry . commit, entry . commit . . . notice
 * </pre>
 */
final class CommitNotices {
    /**
     * An entry counts as quick if it follows the last commit within this time. A leader with many quick entries in a
     * row waits this long before it sends the commit index on its own.
     */
    static final long DELAY_NANOS = 5_000_000;

    /**
     * A leader delays sending its commit index after this many entries in a row that each followed the last commit
     * within {@link #DELAY_NANOS}. Clients that write again only after a follower has seen their write look the same,
     * and are delayed once in this many writes.
     */
    static final int QUICK_UNTIL_BUSY = 32;

    private static final long NEVER = Long.MAX_VALUE;

    /** Since when all entries are committed; {@link #NEVER} if some are not. */
    private long idleSince = NEVER;

    private int quick;

    /** Records that the leader has appended entries. */
    void appended(long now) {
        if (idleSince != NEVER) {
            quick = now - idleSince < DELAY_NANOS ? Math.min(quick + 1, QUICK_UNTIL_BUSY) : 0;
            idleSince = NEVER;
        }
    }

    /** Records that all entries are committed, and returns whether to send the commit index now. */
    boolean allCommitted(long now) {
        idleSince = Math.min(idleSince, now);
        if (now >= deadline()) {
            quick = 0;
        }
        return quick < QUICK_UNTIL_BUSY;
    }

    /** When the leader stops waiting for an entry to carry the commit index; {@link #NEVER} if it is not waiting. */
    long deadline() {
        return quick < QUICK_UNTIL_BUSY || idleSince == NEVER ? NEVER : idleSince + DELAY_NANOS;
    }
}
