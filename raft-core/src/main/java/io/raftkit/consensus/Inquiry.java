package io.raftkit.consensus;

/**
 * An AppendEntries without entries whose {@code previous} is the last entry that the leader has sent (ADR 0065). A
 * follower that has missed entries refuses it, so unlike a heartbeat it should not overtake them. Not API.
 */
public final class Inquiry {
    /** Marks an inquiry and its response. No heartbeat reaches this round, and followers of all releases repeat it. */
    public static final long ROUND = Long.MAX_VALUE;

    private Inquiry() {}
}
