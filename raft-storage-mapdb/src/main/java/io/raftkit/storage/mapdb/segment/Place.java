package io.raftkit.storage.mapdb.segment;

import java.util.zip.CRC32C;

/**
 * The place of a batch or {@link Stamp}: log, segment and offset. Checksums cover the place, so that recovery
 * recognises bytes that belong to another log, segment or offset.
 */
public record Place(SegmentChecksum segment, long offset) {
    /** The place {@code bytes} after this one. */
    public Place plus(long bytes) {
        return new Place(segment, offset + bytes);
    }

    /** Starts a checksum seeded with this place. The object is shared, so the previous checksum must be finished. */
    public CRC32C checksum() {
        return segment.at(offset);
    }
}
