package io.raftkit.storage.mapdb.segment;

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
    /** The error text for a segment that has a successor, but no intact seal. */
    public static final String MISSING =
            "it is not sealed as it was (its end marker is missing or corrupt), though another segment follows";

    private Seal() {}

    /** Writes and syncs the seal of a segment. {@code last} is its last batch. */
    public static void write(Volume volume, SegmentFrame frame, Chain last) {
        ByteBuffer stamp = ByteBuffer.allocate(Stamp.BYTES);
        Stamp.put(stamp, Stamp.SEGMENT, place(frame).checksum(), last.sequence());
        volume.putData(frame.sealAt(), stamp.flip());
        volume.sync();
    }

    /** Whether the segment has an intact seal that names {@code last} as its last batch. */
    public static boolean isIntact(Volume volume, SegmentFrame frame, Chain last) {
        return Stamp.sequence(read(volume, frame), Stamp.SEGMENT, place(frame)) == last.sequence();
    }

    /** Whether any byte of the seal is non-zero. Even a torn seal proves that the next segment was durable. */
    public static boolean isBegun(Volume volume, SegmentFrame frame) {
        return !read(volume, frame).equals(Bytes.wrap(new byte[Stamp.BYTES]));
    }

    private static Bytes read(Volume volume, SegmentFrame frame) {
        byte[] found = new byte[Stamp.BYTES];
        volume.getData(frame.sealAt(), found, 0, found.length);
        return Bytes.wrap(found);
    }

    private static Place place(SegmentFrame frame) {
        return new Place(frame.checksum(), frame.sealAt());
    }
}
