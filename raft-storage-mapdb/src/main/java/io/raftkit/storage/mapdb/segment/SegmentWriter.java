package io.raftkit.storage.mapdb.segment;

import io.raftkit.libraries.DirectMemory;
import io.raftkit.storage.mapdb.files.DirectWriter;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.mapdb.volume.Volume;

/**
 * Appends chained batches to the active segment, each with one write and one sync. Reuses its buffer, so that a batch
 * costs no garbage. Not thread-safe, and not to be used after an exception.
 *
 * <pre>
 *   0  int    magic      "RKGP"
 *   4  int    length     of the whole batch, in bytes
 *   8  int    crc32c     put by the caller
 *  12  int    previous   checksum of the batch before it, 0 for the first of all
 *  16  long   sequence   counts the batches of the whole log from 1
 *  24  bytes  content    put by the caller
 *      bytes  end        see {@link Stamp}
 * </pre>
 */
public final class SegmentWriter {
    public static final int MAGIC = 0x524B4750;
    public static final int CHECKSUM_AT = 8;
    public static final int SEQUENCE_AT = 16;

    private static final int SMALLEST_BUFFER = 1 << 16;
    private static final int LARGEST_KEPT_BUFFER = 1 << 24;

    /**
     * Writing the {@link DurableMark} costs a block, so a write updates it only after this time, or after 1/16 of a
     * segment (at least 1 MiB) has been written.
     */
    private static final long MARK_NANOS = 100_000_000;

    private static final int MARKS_PER_SEGMENT = 16;
    private static final int MIN_BYTES_BETWEEN_MARKS = 1 << 20;

    private final LongSupplier nanoTime;
    private SegmentFrame frame;
    private Volume volume;
    private SegmentChecksum checksums;
    private long tail;
    private long sequence;
    private int checksum;
    private long markedAt;
    private long markedTail;
    private ByteBuffer buffer = DirectMemory.bufferForFiles(SMALLEST_BUFFER);

    /** The next batch is written to offset {@code tail}. It follows {@code last}, which must be durable. */
    public SegmentWriter(SegmentFrame frame, Volume volume, long tail, Chain last, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.frame = frame;
        this.volume = volume;
        this.checksums = frame.checksum();
        this.sequence = last.sequence();
        this.checksum = last.checksum();
        this.markedAt = nanoTime.getAsLong();
        beginAt(tail);
    }

    /** Writes the {@link Seal} of the active segment, and continues in {@code next}, which must be durable. */
    public void roll(SegmentFrame next, Volume nextVolume) {
        Seal.write(volume, frame, last());
        frame = next;
        volume = nextVolume;
        checksums = next.checksum();
        beginAt(SegmentFrame.HEADER_BYTES);
    }

    private void beginAt(long offset) {
        tail = offset;
        markedTail = offset;
        if (volume instanceof DurableFileVolume file) {
            file.assumeZeroFrom(offset);
        }
    }

    /** Offset of the next batch. */
    public long tail() {
        return tail;
    }

    /** The bytes that are left for batches in the active segment. */
    public long room() {
        return frame.batchesEnd() - tail;
    }

    /** The last batch. */
    public Chain last() {
        return new Chain(sequence, checksum);
    }

    /** Starts a checksum seeded with the {@link Place} of the next batch. Resets the object returned earlier. */
    public CRC32C checksum() {
        return checksums.at(tail);
    }

    /** See {@link SegmentChecksum#salt}. */
    public int salt() {
        return checksums.salt();
    }

    /** Begins a batch of {@code length} bytes. The caller puts content and checksum, and calls {@link #write}. */
    public ByteBuffer begin(int length) {
        if (length > room()) {
            throw new IllegalStateException(
                    "a batch of " + length + " bytes exceeds the segment's remaining " + room());
        }
        return buffer(length)
                .putInt(MAGIC)
                .putInt(length)
                .putInt(0)
                .putInt(checksum)
                .putLong(sequence + 1);
    }

    /** Appends the closing {@link Stamp} to the batch, then writes and syncs the batch. */
    public void write(ByteBuffer batch) {
        int length = batch.getInt(Integer.BYTES);
        Stamp.put(batch, Stamp.BATCH, checksums.at(tail + length - Stamp.BYTES), sequence + 1);
        if (batch.position() != length) {
            throw new IllegalStateException(
                    "the encoded batch has " + batch.position() + " bytes, but its header declares " + length);
        }
        int written = batch.getInt(CHECKSUM_AT);
        if (isMarkDue()) {
            mark();
        }
        volume.putData(tail, batch.flip());
        volume.sync();
        tail += length;
        sequence++;
        checksum = written;
    }

    private boolean isMarkDue() {
        return tail - markedTail >= Math.max(MIN_BYTES_BETWEEN_MARKS, frame.size() / MARKS_PER_SEGMENT)
                || nanoTime.getAsLong() - markedAt >= MARK_NANOS;
    }

    /** Writes a {@link DurableMark} for the last batch, except in format 1. The next sync makes the mark durable. */
    public void mark() {
        if (frame.kind() != SegmentKind.ORIGINAL) {
            DurableMark.write(volume, frame, sequence);
        }
        markedAt = nanoTime.getAsLong();
        markedTail = tail;
    }

    private ByteBuffer buffer(int length) {
        if (length > LARGEST_KEPT_BUFFER) {
            return DirectMemory.bufferForFiles(length);
        }
        if (length <= SMALLEST_BUFFER) {
            return buffer.clear();
        }
        // A long batch is aligned in memory as in the file, so that direct I/O need not copy it.
        int block = DirectWriter.LARGEST_BLOCK;
        if (length + block > buffer.capacity()) {
            buffer = DirectMemory.bufferForFiles((Integer.highestOneBit(length - 1) << 1) + block);
        }
        int start = buffer.isDirect() ? Math.floorMod(tail - buffer.alignmentOffset(0, block), block) : 0;
        return buffer.clear().slice(start, length);
    }
}
