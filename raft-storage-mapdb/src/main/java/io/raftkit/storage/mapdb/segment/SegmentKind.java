package io.raftkit.storage.mapdb.segment;

/** The format of a segment, and what its file held before the first batch. */
public enum SegmentKind {
    /**
     * Format 1: filled with zeros; has no {@link SegmentChecksum#salt} and no {@link DurableMark}. Never created, but a
     * log appends to an existing one until it is full.
     */
    ORIGINAL,
    /** Format 2, filled with zeros. */
    ZEROED,
    /** Format 2, in the file of an earlier segment, whose bytes are still there. */
    REUSED;

    /** The number of the format. */
    public int format() {
        return this == ORIGINAL ? 1 : 2;
    }
}
