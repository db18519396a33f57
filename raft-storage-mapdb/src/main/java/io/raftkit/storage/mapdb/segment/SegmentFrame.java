package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.Incarnation;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The structure that every segment has around its batches: a header, a {@link DurableMark} and a {@link Seal}.
 *
 * <p>The header has 256 bytes. All numbers are big-endian, unused bytes are zero:
 *
 * <pre>
 *   0  int    magic       "RKSG"
 *   4  int    format      1 or 2
 *   8  int    crc32c      of everything but the magic and itself
 *  12  int    previous    checksum of the last batch before, 0 if there was none
 *  16  bytes  incarnation 16
 *  32  long   number      of the segment, from 1
 *  40  long   size        of the file, in bytes
 *  48  long   sequence    of the last batch before
 *  56  bytes  content     for the user of the segments
 * 255  byte   reused      1 if the file was another segment before
 * </pre>
 *
 * @param number of the segment, from 1
 * @param size of the file, in bytes
 * @param incarnation the incarnation of the log that the segment belongs to
 * @param chain the last batch before the segment
 */
public record SegmentFrame(long number, long size, Incarnation incarnation, SegmentKind kind, Chain chain) {
    public static final int HEADER_BYTES = 256;
    private static final int MAGIC = 0x524B5347;
    private static final int CHECKED_FROM = 12;
    private static final int CONTENT_AT = 56;
    private static final int REUSED_AT = HEADER_BYTES - 1;

    /** The length of the {@link Seal} plus that of the {@link DurableMark}, which format 1 lacks. */
    public static int trailerBytes(SegmentKind kind) {
        return kind == SegmentKind.ORIGINAL ? Stamp.BYTES : 2 * Stamp.BYTES;
    }

    /** The offset at which the space for batches ends. */
    public long batchesEnd() {
        return size - trailerBytes(kind);
    }

    /** Offset of the seal. */
    public long sealAt() {
        return size - Stamp.BYTES;
    }

    /** A new calculator for the checksums of this segment. */
    public SegmentChecksum checksum() {
        return new SegmentChecksum(incarnation, number, kind);
    }

    /** Encodes the header, with at most 199 bytes of {@code content}. */
    public byte[] encode(Bytes content) {
        UUID uuid = incarnation.value();
        ByteBuffer target = ByteBuffer.allocate(HEADER_BYTES)
                .putInt(MAGIC)
                .putInt(kind.format())
                .putInt(0)
                .putInt(chain.checksum())
                .putLong(uuid.getMostSignificantBits())
                .putLong(uuid.getLeastSignificantBits())
                .putLong(number)
                .putLong(size)
                .putLong(chain.sequence())
                .put(REUSED_AT, (byte) (kind == SegmentKind.REUSED ? 1 : 0));
        content.writeTo(target.limit(REUSED_AT));
        return target.putInt(8, checksum(target.array())).array();
    }

    /**
     * Decodes a header.
     *
     * @throws CorruptRecordException if it is damaged or of an unknown format; the message says which
     */
    public static SegmentFrame decode(byte[] header) throws CorruptRecordException {
        ByteBuffer source = ByteBuffer.wrap(header);
        if (source.getInt() != MAGIC) {
            throw new CorruptRecordException("it is not a segment file");
        }
        int format = source.getInt();
        if (source.getInt() != checksum(header)) {
            throw new CorruptRecordException("the checksum of its header does not match");
        }
        SegmentKind kind = switch (format) {
            case 1 -> SegmentKind.ORIGINAL;
            case 2 -> header[REUSED_AT] == 0 ? SegmentKind.ZEROED : SegmentKind.REUSED;
            default -> throw new CorruptRecordException("it has format " + format + ", and this version reads 1 and 2");
        };
        int previous = source.getInt();
        Incarnation incarnation = new Incarnation(new UUID(source.getLong(), source.getLong()));
        long number = source.getLong();
        long size = source.getLong();
        return new SegmentFrame(number, size, incarnation, kind, new Chain(source.getLong(), previous));
    }

    /** The content of a header that {@link #decode} has accepted, followed by zeros. */
    public static ByteBuffer content(byte[] header) {
        return ByteBuffer.wrap(header, CONTENT_AT, REUSED_AT - CONTENT_AT);
    }

    private static int checksum(byte[] header) {
        CRC32C crc = new CRC32C();
        // The format is covered too: a flipped bit in it must not look like a newer version.
        crc.update(header, 4, 4);
        crc.update(header, CHECKED_FROM, HEADER_BYTES - CHECKED_FROM);
        return (int) crc.getValue();
    }
}
