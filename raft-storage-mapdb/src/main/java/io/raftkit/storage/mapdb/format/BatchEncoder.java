package io.raftkit.storage.mapdb.format;

import io.raftkit.model.LogEntry;
import io.raftkit.storage.mapdb.segment.SegmentWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Encodes batches without allocating objects. See {@link BatchFormat}. */
public final class BatchEncoder {
    private BatchEncoder() {}

    /**
     * Encodes the next batch of {@code writer}, for {@link SegmentWriter#write}.
     *
     * @param length see {@link BatchFormat#length}
     */
    public static ByteBuffer encode(Batch batch, int length, SegmentWriter writer) {
        ByteBuffer target = writer.begin(length);
        target.put(batch.reset() ? BatchFormat.RESET : 0).putInt(batch.entries().size());
        target.putLong(batch.after().term()).putLong(batch.after().index());
        HardStateFormat.put(target, batch.hardState());
        int checked = target.position();
        target.putInt(0);
        target.putInt(SegmentWriter.CHECKSUM_AT, records(batch, target, checked, writer));
        CRC32C header = writer.checksum();
        update(header, target, 0, checked);
        return target.putInt(checked, (int) header.getValue());
    }

    /** Writes the batch's entries to {@code target}, and returns the checksum of the batch. */
    private static int records(Batch batch, ByteBuffer target, int checked, SegmentWriter writer) {
        CRC32C crc = writer.checksum();
        update(crc, target, 0, SegmentWriter.CHECKSUM_AT);
        update(crc, target, BatchFormat.CHECKED_FROM, checked);
        putRecords(batch.entries(), target, crc, writer.salt());
        return (int) crc.getValue();
    }

    /**
     * Writes the entries with their checksums XORed with {@code salt}, and adds the length and the original checksum of
     * each to {@code crc}.
     */
    public static void putRecords(List<LogEntry> entries, ByteBuffer target, CRC32C crc, int salt) {
        for (LogEntry entry : entries) {
            int at = target.position();
            entry.writeTo(target);
            update(crc, target, at, at + BatchFormat.RECORD_DIGEST);
            int checksumAt = at + BatchFormat.RECORD_CHECKSUM_AT;
            target.putInt(checksumAt, target.getInt(checksumAt) ^ salt);
        }
    }

    /** Adds a range before the position of {@code target} to a checksum, and restores position and limit. */
    public static void update(CRC32C crc, ByteBuffer target, int from, int to) {
        int position = target.position();
        crc.update(target.limit(to).position(from));
        target.limit(target.capacity()).position(position);
    }
}
