package io.raftkit.storage.mapdb.format;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import org.mapdb.volume.Volume;

/**
 * The last bytes of a segment: zero while it is the active one, a {@link Stamp} when another one follows. A log cannot
 * end with a sealed segment, so that recovery notices if the files after it are lost.
 *
 * <pre>
 *   1  create the next segment, durably
 *   2  write and sync the seal                 after a crash between 1 and 2, recovery writes it
 *   3  write the first batch of the next segment
 * </pre>
 */
public final class Seal {
    private Seal() {}

    /** Writes and syncs the seal of a segment. {@code last} is its last batch. */
    public static void write(Volume volume, SegmentHeader header, Chain last) {
        ByteBuffer stamp = ByteBuffer.allocate(Stamp.BYTES);
        Stamp.put(stamp, Stamp.SEGMENT, place(header).checksum(), last.sequence());
        volume.putData(header.batchesEnd(), stamp.flip());
        volume.sync();
    }

    /** Whether the segment has an intact seal that names {@code last} as its last batch. */
    public static boolean isIntact(Volume volume, SegmentHeader header, Chain last) {
        return Stamp.sequence(read(volume, header), Stamp.SEGMENT, place(header)) == last.sequence();
    }

    /** Whether a part of the seal was written: then the next segment was durable. */
    public static boolean isBegun(Volume volume, SegmentHeader header) {
        return !read(volume, header).equals(Bytes.wrap(new byte[Stamp.BYTES]));
    }

    private static Bytes read(Volume volume, SegmentHeader header) {
        byte[] found = new byte[Stamp.BYTES];
        volume.getData(header.batchesEnd(), found, 0, found.length);
        return Bytes.wrap(found);
    }

    private static Place place(SegmentHeader header) {
        return new Place(new SegmentChecksum(header.incarnation(), header.number()), header.batchesEnd());
    }
}
