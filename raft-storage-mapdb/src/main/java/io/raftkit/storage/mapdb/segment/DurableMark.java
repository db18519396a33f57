package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import org.mapdb.volume.Volume;

/**
 * A {@link Stamp} near the end of a segment, before its {@link Seal}. It names a batch that was already durable when
 * the mark was written. It lies apart from the newest batches, so that recovery notices if the disk has lost them
 * without a trace.
 *
 * <p>A mark that is missing or torn proves nothing, and is not corruption.
 */
public final class DurableMark {
    private DurableMark() {}

    /** Writes the mark without a sync. The sync of batch {@code sequence} must have returned. */
    static void write(Volume volume, SegmentFrame frame, long sequence) {
        ByteBuffer stamp = ByteBuffer.allocate(Stamp.BYTES);
        Stamp.put(stamp, Stamp.DURABLE, frame.checksum().at(frame.batchesEnd()), sequence);
        volume.putData(frame.batchesEnd(), stamp.flip());
    }

    /** The sequence number of the batch that a segment's mark records as durable; -1 if there is no intact mark. */
    public static long read(Volume volume, SegmentFrame frame) {
        byte[] found = new byte[Stamp.BYTES];
        volume.getData(frame.batchesEnd(), found, 0, found.length);
        return Stamp.sequence(Bytes.wrap(found), Stamp.DURABLE, new Place(frame.checksum(), frame.batchesEnd()));
    }
}
