package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.mapdb.volume.Volume;

/**
 * The bytes after the last readable batch of a log: nothing, a torn write, or durable batches that are damaged.
 *
 * <p>A batch is written only after the one before it is durable. So an intact header or end {@link Stamp} of batch n
 * proves that batch n - 1 was durable. Their checksums cover their {@link Place}, so those of a file's earlier use
 * prove nothing. In a file that was filled with zeros, any other byte after the end of a batch also proves that the
 * batch was durable.
 *
 * <pre>
 *   batch 7 | damaged 8 | header of 9 ..        8 was durable
 *   batch 7 | torn 8 | batches of an earlier use    8 was never acknowledged, unless the durable mark names it
 * </pre>
 *
 * @param offset the end of the last readable batch
 * @param end the end of the bytes that are known to be written to this segment; {@code offset} if there are none
 * @param isFollowed whether a later write proves that the batch at {@code offset} was durable
 * @param isMarked whether the {@link DurableMark} proves that this batch was durable
 * @param laterHead offset of the first intact header of a batch after the one at {@code offset}, -1 if there is none
 * @param looksCorrupt whether all sectors of the batch at {@code offset} seem to be written, which a torn write does
 *     not explain. This proves nothing, and is false if in doubt
 */
public record Tail(long offset, long end, boolean isFollowed, boolean isMarked, long laterHead, boolean looksCorrupt) {
    /** The smallest unit that a disk writes or omits in a power failure. */
    private static final int SECTOR_BYTES = 512;

    private static final Bytes BLANK = Bytes.wrap(new byte[SECTOR_BYTES]);

    /**
     * Examines the rest of a segment.
     *
     * @param last the last readable batch, which ends at {@code offset}
     * @param marked see {@link DurableMark#read}
     * @param hasFlippedBit whether one flipped bit explains the first invalid record of the batch at {@code offset},
     *     whose header is intact
     */
    public static Tail find(
            SegmentSearch segment, long offset, Chain last, long marked, BooleanSupplier hasFlippedBit) {
        boolean isZeroed = segment.kind() != SegmentKind.REUSED;
        long end = isZeroed ? Math.max(offset, segment.window().lastNonZero(offset) + 1) : offset;
        long limit = isZeroed ? end : segment.window().size();
        long next = last.sequence() + 1;
        boolean isFollowed = false;
        long laterHead = -1;
        SegmentSearch.Trace head = null;
        SegmentSearch.Trace stamp = null;
        for (SegmentSearch.Trace trace = segment.next(offset, limit);
                trace != null;
                trace = segment.next(trace.offset() + 1, limit)) {
            isFollowed |= trace.sequence() > next || (isZeroed && trace.sequence() == next && end > trace.batchEnd());
            if (trace.sequence() == next) {
                head = trace.isHead() && trace.offset() == offset ? trace : head;
                stamp = trace.isHead() ? stamp : trace;
            }
            if (laterHead < 0 && trace.isHead() && trace.sequence() > next) {
                laterHead = trace.offset();
            }
            if (!isZeroed) {
                end = Math.max(end, Math.min(trace.batchEnd(), limit));
            }
        }
        boolean looksCorrupt;
        if (isZeroed) {
            boolean hasEnd = stamp != null || (head != null && head.batchEnd() == end);
            looksCorrupt = hasEnd && !hasBlankSector(segment.window(), offset, end);
        } else {
            // An omitted sector holds bytes of the file's earlier use. Header and stamp vouch only for their own
            // sectors.
            long sectors = (end - 1) / SECTOR_BYTES - offset / SECTOR_BYTES + 1;
            looksCorrupt =
                    stamp != null && (sectors == 1 || (head != null && (sectors == 2 || hasFlippedBit.getAsBoolean())));
        }
        return new Tail(offset, end, isFollowed, marked >= next, laterHead, looksCorrupt);
    }

    /** Whether a sector has only zeros in {@code [from, to)}. */
    private static boolean hasBlankSector(Window window, long from, long to) {
        for (long at = from; at < to; ) {
            int length = (int) Math.min(SECTOR_BYTES - at % SECTOR_BYTES, to - at);
            if (window.read(at, length).equals(BLANK.slice(0, length))) {
                return true;
            }
            at += length;
        }
        return false;
    }

    /** Whether durable batches cannot be read. */
    public boolean isDamaged() {
        return isFollowed || isMarked;
    }

    /** The number of bytes known to be written after the last readable batch. */
    public long bytes() {
        return end - offset;
    }

    /** Zeroes a torn write, without a sync. Otherwise its remains and a later torn write could form a valid batch. */
    public void erase(Volume volume) {
        for (long at = offset; at < end; at += Window.BYTES) {
            volume.putData(at, ByteBuffer.allocate((int) Math.min(Window.BYTES, end - at)));
        }
    }
}
