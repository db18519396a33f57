package io.raftkit.storage.mapdb.format;

import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes consecutive batches of a log, see {@link BatchFormat}. Keeps the offset of the next batch and the identity of
 * the last one, and reuses its buffer, so that a batch costs no garbage. Not thread-safe.
 */
public final class BatchEncoder {
    private static final int SMALLEST_BUFFER = 1 << 16;
    private static final int LARGEST_KEPT_BUFFER = 1 << 24;

    private final Incarnation incarnation;
    private SegmentChecksum segment;
    private long tail;
    private long sequence;
    private int checksum;
    private ByteBuffer buffer = ByteBuffer.allocateDirect(SMALLEST_BUFFER);

    /** The next batch follows {@code last}, and is written to offset {@code tail} of segment {@code number}. */
    public BatchEncoder(Incarnation incarnation, long number, long tail, Chain last) {
        this.incarnation = incarnation;
        this.segment = new SegmentChecksum(incarnation, number);
        this.tail = tail;
        this.sequence = last.sequence();
        this.checksum = last.checksum();
    }

    /** The next batch is the first of segment {@code number}. */
    public void roll(long number) {
        segment = new SegmentChecksum(incarnation, number);
        tail = SegmentHeader.BYTES;
    }

    /** Offset of the next batch. */
    public long tail() {
        return tail;
    }

    /** The last batch. */
    public Chain last() {
        return new Chain(sequence, checksum);
    }

    /**
     * Encodes the next batch for the offset {@link #tail}, and moves the tail to its end. The next call reuses the
     * returned buffer.
     *
     * @param length see {@link BatchFormat#length}
     */
    public ByteBuffer encode(Batch batch, int length) {
        ByteBuffer target = buffer(length);
        target.putInt(BatchFormat.MAGIC)
                .putInt(length)
                .putInt(0)
                .putInt(checksum)
                .putLong(sequence + 1);
        target.put(batch.reset() ? BatchFormat.RESET : 0).putInt(batch.entries().size());
        target.putLong(batch.after().term()).putLong(batch.after().index());
        HardStateFormat.put(target, batch.hardState());
        int checked = target.position();
        target.putInt(0);
        checksum = records(batch, target, checked);
        target.putInt(BatchFormat.CHECKSUM_AT, checksum);
        CRC32C header = segment.at(tail);
        update(header, target, 0, checked);
        target.putInt(checked, (int) header.getValue());
        sequence++;
        tail += length;
        Stamp.put(target, Stamp.BATCH, segment.at(tail - Stamp.BYTES), sequence);
        if (target.position() != length) {
            throw new IllegalStateException("a batch of " + target.position() + " bytes, not " + length);
        }
        return target.flip();
    }

    /** Puts the records, and returns the checksum of the batch. */
    private int records(Batch batch, ByteBuffer target, int checked) {
        CRC32C crc = segment.at(tail);
        update(crc, target, 0, BatchFormat.CHECKSUM_AT);
        update(crc, target, BatchFormat.CHECKED_FROM, checked);
        for (LogEntry entry : batch.entries()) {
            int at = target.position();
            entry.writeTo(target);
            update(crc, target, at, at + BatchFormat.RECORD_DIGEST);
        }
        return (int) crc.getValue();
    }

    /** Adds a range before the position of {@code target} to a checksum, and restores position and limit. */
    private static void update(CRC32C crc, ByteBuffer target, int from, int to) {
        int position = target.position();
        crc.update(target.limit(to).position(from));
        target.limit(target.capacity()).position(position);
    }

    private ByteBuffer buffer(int length) {
        if (length > LARGEST_KEPT_BUFFER) {
            return ByteBuffer.allocateDirect(length);
        }
        if (length > buffer.capacity()) {
            buffer = ByteBuffer.allocateDirect(Integer.highestOneBit(length - 1) << 1);
        }
        return buffer.clear();
    }
}
