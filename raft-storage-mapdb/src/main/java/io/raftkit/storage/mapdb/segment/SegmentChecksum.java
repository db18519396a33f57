package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Incarnation;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes the checksums of a segment, each seeded with the {@link Place} of the bytes that it covers. Reuses one
 * object, so that checksums cost no garbage. Not thread-safe.
 */
public final class SegmentChecksum {
    private static final int OFFSET_AT = 3 * Long.BYTES;

    /** Odd, so that 2^32 consecutive segments have different salts. */
    private static final int SALT_FACTOR = 0x9E3779B1;

    private final ByteBuffer place = ByteBuffer.allocate(OFFSET_AT + Long.BYTES);
    private final CRC32C crc = new CRC32C();
    private final int salt;

    public SegmentChecksum(Incarnation incarnation, long segment, SegmentKind kind) {
        salt = kind == SegmentKind.ORIGINAL ? 0 : (int) segment * SALT_FACTOR;
        place.putLong(incarnation.value().getMostSignificantBits())
                .putLong(incarnation.value().getLeastSignificantBits())
                .putLong(segment);
    }

    /**
     * A checksum that is not seeded with a {@link Place}, such as that of a log entry, is stored XOR this number. So it
     * is valid only in this segment, and not in a later one that reuses the file.
     */
    public int salt() {
        return salt;
    }

    /** Starts a checksum seeded with the log, segment and {@code offset}. Resets the object returned earlier. */
    public CRC32C at(long offset) {
        place.putLong(OFFSET_AT, offset);
        crc.reset();
        crc.update(place.array());
        return crc;
    }
}
