package io.raftkit.model;

/**
 * Identifies a snapshot by its position and its content. Snapshots with the same id have the same bytes on all servers,
 * so a transfer that one server began can be completed by another.
 *
 * @param lastIncluded the last entry that the snapshot covers
 * @param sizeBytes length of the state machine's state
 * @param crc32c checksum of that state
 */
public record SnapshotId(LogId lastIncluded, long sizeBytes, int crc32c) {
    public SnapshotId {
        if (sizeBytes < 0) {
            throw new IllegalArgumentException("sizeBytes of a snapshot must not be negative, but is " + sizeBytes);
        }
    }
}
