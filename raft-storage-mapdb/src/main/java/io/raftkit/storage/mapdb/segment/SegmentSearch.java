package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Bytes;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the intact headers and end {@link Stamp}s of a segment's batches among other bytes: damaged ones, or those of
 * the file's earlier use.
 *
 * @param window reads the segment up to the end of its batches
 * @param before the sequence of the last batch before the segment, or a lower one
 * @param isHead whether an intact batch header begins at an offset; supplied by the caller, which knows the format
 */
public record SegmentSearch(
        Window window, SegmentChecksum checksum, SegmentKind kind, long before, LongPredicate isHead) {
    /** The first three bytes of the magic of headers and stamps. */
    private static final int MAGIC_PREFIX = SegmentWriter.MAGIC >>> Byte.SIZE;

    private static final int PREFIX_BYTES = SegmentWriter.SEQUENCE_AT + Long.BYTES;

    /**
     * A header or end {@link Stamp} found at {@code offset}. It belongs to batch {@code sequence}, which ends at
     * {@code batchEnd}.
     */
    public record Trace(long offset, boolean isHead, long sequence, long batchEnd) {}

    /** The first {@link Trace} that begins in {@code [from, to)}; null if there is none. */
    public @Nullable Trace next(long from, long to) {
        for (long at = window.find(MAGIC_PREFIX, from, to); at >= 0; at = window.find(MAGIC_PREFIX, at + 1, to)) {
            Bytes bytes = window.read(at, PREFIX_BYTES);
            if (bytes.intAt(0) != SegmentWriter.MAGIC) {
                long sequence = Stamp.sequence(bytes, Stamp.BATCH, new Place(checksum, at));
                if (sequence > before) {
                    return new Trace(at, false, sequence, at + Stamp.BYTES);
                }
            } else if (bytes.length() == PREFIX_BYTES) {
                long sequence = bytes.longAt(SegmentWriter.SEQUENCE_AT);
                long end = at + bytes.intAt(Integer.BYTES);
                if (sequence > before && isHead.test(at)) {
                    return new Trace(at, true, sequence, end);
                }
            }
        }
        return null;
    }
}
