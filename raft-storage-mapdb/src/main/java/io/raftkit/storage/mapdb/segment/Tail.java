package io.raftkit.storage.mapdb.segment;

import java.nio.ByteBuffer;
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
 */
public record Tail(long offset, long end, boolean isFollowed, boolean isMarked, long laterHead) {
    /**
     * Examines the rest of a segment.
     *
     * @param last the last readable batch, which ends at {@code offset}
     * @param marked see {@link DurableMark#read}
     */
    public static Tail find(SegmentSearch segment, long offset, Chain last, long marked) {
        boolean isZeroed = segment.kind() != SegmentKind.REUSED;
        long end = isZeroed ? Math.max(offset, segment.window().lastNonZero(offset) + 1) : offset;
        long limit = isZeroed ? end : segment.window().size();
        long next = last.sequence() + 1;
        boolean isFollowed = false;
        long laterHead = -1;
        for (SegmentSearch.Trace trace = segment.next(offset, limit);
                trace != null;
                trace = segment.next(trace.offset() + 1, limit)) {
            isFollowed |= trace.sequence() > next || (isZeroed && trace.sequence() == next && end > trace.batchEnd());
            if (laterHead < 0 && trace.isHead() && trace.sequence() > next) {
                laterHead = trace.offset();
            }
            if (!isZeroed) {
                end = Math.max(end, Math.min(trace.batchEnd(), limit));
            }
        }
        return new Tail(offset, end, isFollowed, marked >= next, laterHead);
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
