package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Sixteen bytes that end a batch, or are a {@link Seal} or {@link DurableMark}. They name a batch, and their checksum
 * covers their offset, so that recovery recognises them without the bytes before. All numbers are big-endian:
 *
 * <pre>
 *   0  int   magic     "RKGE" of a batch, "RKSE" of a seal, "RKSD" of a durable mark
 *   4  int   crc32c    of its place in the log, and the other fields
 *   8  long  sequence  of the last batch
 * </pre>
 */
public final class Stamp {
    public static final int BYTES = 16;
    public static final int BATCH = 0x524B4745;
    public static final int SEGMENT = 0x524B5345;
    static final int DURABLE = 0x524B5344;
    private static final int SEQUENCE_AT = 8;

    private Stamp() {}

    /** Writes a stamp; {@code place} is a checksum seeded with the stamp's {@link Place}. */
    public static void put(ByteBuffer target, int magic, CRC32C place, long sequence) {
        target.putInt(magic).putInt(checksum(magic, place, sequence)).putLong(sequence);
    }

    /** The batch sequence number in the stamp at the start of {@code source}; -1 if no intact stamp is there. */
    public static long sequence(Bytes source, int magic, Place place) {
        if (source.length() < BYTES || source.intAt(0) != magic) {
            return -1;
        }
        long sequence = source.longAt(SEQUENCE_AT);
        return source.intAt(Integer.BYTES) == checksum(magic, place.checksum(), sequence) ? sequence : -1;
    }

    private static int checksum(int magic, CRC32C crc, long sequence) {
        for (long rest = sequence; rest != 0; rest >>>= Byte.SIZE) {
            crc.update((int) rest);
        }
        crc.update(magic);
        return (int) crc.getValue();
    }
}
