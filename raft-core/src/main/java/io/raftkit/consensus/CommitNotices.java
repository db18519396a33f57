package io.raftkit.consensus;

/**
 * Decides when a leader sends its commit index in a message of its own.
 *
 * <p>Entries carry the commit index, so that is only needed when all entries are committed. In a quiet cluster, the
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
     * An entry counts as quick if it follows the last commit within this time. A busy leader delays its notice this
     * long.
     */
    static final long DELAY_NANOS = 5_000_000;

    /**
     * A leader is busy after this many quick entries in a row. Clients that write again only after a follower has seen
     * their write look the same, and are delayed once in this many writes.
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

    /** When a busy leader stops waiting for the next entry, in nanoseconds. */
    long deadline() {
        return quick < QUICK_UNTIL_BUSY || idleSince == NEVER ? NEVER : idleSince + DELAY_NANOS;
    }
}
