package io.raftkit.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes CRC32C checksums, also of concatenated data from the checksums of its parts. So each byte is read once, for
 * the checksum of its chunk and that of the whole state.
 *
 * <p>A checksum is the remainder of a polynomial over the field of two elements. Appending bytes multiplies it by a
 * power of x and adds their own checksum, as in {@code crc32_combine} of zlib.
 */
final class Crc32c {
    /** The Castagnoli polynomial, with the lowest power in the highest bit. */
    private static final int POLYNOMIAL = 0x82f63b78;

    private static final int ONE = 1 << 31;
    private static final int LOG_BITS_PER_BYTE = 3;

    /** Element i is x to the power of 2^i. There are enough elements for any byte length that fits in a long. */
    private static final int[] SQUARES = new int[Long.SIZE + LOG_BITS_PER_BYTE];

    static {
        SQUARES[0] = ONE >>> 1;
        for (int i = 1; i < SQUARES.length; i++) {
            SQUARES[i] = product(SQUARES[i - 1], SQUARES[i - 1]);
        }
    }

    /**
     * The power of x by which appending a full chunk multiplies a checksum. Precomputed, because that is the most
     * frequent length.
     */
    private static final int BY_A_CHUNK = byBytes(SnapshotFormat.CHUNK_BYTES);

    private Crc32c() {}

    /** The checksum of the remaining bytes in {@code source}, without changing its position. */
    static int of(ByteBuffer source) {
        CRC32C crc = new CRC32C();
        crc.update(source.duplicate());
        return (int) crc.getValue();
    }

    /** The checksum of two concatenated byte strings. */
    static int combined(int first, int second, long secondLength) {
        int factor = secondLength == SnapshotFormat.CHUNK_BYTES ? BY_A_CHUNK : byBytes(secondLength);
        return product(factor, first) ^ second;
    }

    private static int byBytes(long count) {
        int factor = ONE;
        int power = LOG_BITS_PER_BYTE;
        for (long rest = count; rest != 0; rest >>>= 1, power++) {
            if ((rest & 1) != 0) {
                factor = product(SQUARES[power], factor);
            }
        }
        return factor;
    }

    /** The product modulo the polynomial. */
    private static int product(int a, int b) {
        int product = 0;
        int shifted = b;
        for (int bits = a; bits != 0; bits <<= 1) {
            product ^= shifted & (bits >> 31);
            shifted = (shifted >>> 1) ^ (POLYNOMIAL & -(shifted & 1));
        }
        return product;
    }
}
