package io.raftkit.storage.mapdb.format;

import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import java.util.zip.CRC32C;

/**
 * Tells a flipped bit in a record from a sector that was never written.
 *
 * <p>A CRC is linear: the XOR of the stored and the computed checksum depends only on the changed bits. For one bit
 * it is a power of x, so running the CRC register backwards reaches 1 within the length of the record. Other changes do
 * so by chance, for one record of 8 kB in 65,000.
 */
public final class FlippedBit {
    /** The polynomial of CRC32C, with the lowest power in the highest bit. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private FlippedBit() {}

    /** Whether one flipped bit explains the first invalid one of these records, whose checksums have this salt. */
    public static boolean isIn(Bytes records, int salt) {
        for (int at = 0; at + LogEntry.HEADER_BYTES <= records.length(); ) {
            int length = records.intAt(at);
            if (length < LogEntry.HEADER_BYTES || length > records.length() - at) {
                return false;
            }
            int checked = length - BatchFormat.RECORD_DIGEST;
            CRC32C crc = new CRC32C();
            records.update(crc, at + BatchFormat.RECORD_DIGEST, checked);
            int difference = records.intAt(at + BatchFormat.RECORD_CHECKSUM_AT) ^ salt ^ (int) crc.getValue();
            if (difference != 0) {
                return isOneBit(difference, checked);
            }
            at += length;
        }
        return false;
    }

    private static boolean isOneBit(int difference, int checkedBytes) {
        long bits = (long) checkedBytes * Byte.SIZE;
        int register = difference;
        if (Integer.bitCount(register) == 1) {
            return true; // in the stored checksum
        }
        for (long step = 0; step < bits && register != 1; step++) {
            register = register < 0 ? (register ^ POLYNOMIAL) << 1 | 1 : register << 1;
        }
        return register == 1;
    }
}
