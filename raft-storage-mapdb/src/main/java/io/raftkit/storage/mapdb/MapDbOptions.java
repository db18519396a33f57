package io.raftkit.storage.mapdb;

import io.raftkit.storage.mapdb.files.DurableFileVolume;
import org.mapdb.volume.MappedFileVol;
import org.mapdb.volume.VolumeFactory;

/**
 * Options of a {@link MapDbLogStore} or {@link MapDbSharedLog}.
 *
 * @param segmentBytes size of a segment file, 1 KiB to 1 GiB. Compaction deletes whole segments. A write that is larger
 *     gets a larger segment
 * @param volumes opens the segments. A volume must store its data in the given file, be durable when its {@code sync}
 *     returns, allow concurrent reads and writes, and hold a segment in one slice
 * @param onDamage what to do at startup if the log has lost durable entries
 * @param reuseSegments whether the files of compacted segments are reused, which halves the bytes written
 */
public record MapDbOptions(int segmentBytes, VolumeFactory volumes, OnDamage onDamage, boolean reuseSegments) {
    private static final int SMALLEST = 1 << 10;
    private static final int LARGEST = 1 << 30;

    /** The treatment of a damaged log. The server never continues with a log from which entries are missing. */
    public enum OnDamage {
        /** The log stays as it is, and the server does not start. */
        REFUSE,
        /**
         * The log is moved to {@code damaged-INCARNATION} in the store's directory, and never deleted. The server
         * starts with an empty log and a new incarnation: it neither votes nor acknowledges entries until you re-add
         * it as a learner, and then gets the log from its peers. Choose this if the cluster has enough other copies,
         * and an operator or a program re-adds the server.
         */
        SET_ASIDE
    }

    public MapDbOptions {
        if (segmentBytes < SMALLEST || segmentBytes > LARGEST) {
            throw new IllegalArgumentException("a segment has 1 KiB to 1 GiB, not " + segmentBytes + " bytes");
        }
        if (volumes.equals(MappedFileVol.FACTORY)) {
            volumes = new MappedVolumes();
        }
    }

    /** Creates options with {@code reuseSegments} set to true. */
    public MapDbOptions(int segmentBytes, VolumeFactory volumes, OnDamage onDamage) {
        this(segmentBytes, volumes, onDamage, true);
    }

    /**
     * Segments of 64 MiB in reused files, written with direct I/O on Linux and synced with {@code fdatasync}. A
     * damaged log is refused.
     */
    public static MapDbOptions defaults() {
        return new MapDbOptions(64 << 20, DurableFileVolume.FACTORY, OnDamage.REFUSE);
    }

    /** Returns these options with segments of {@code bytes}. */
    public MapDbOptions withSegmentBytes(int bytes) {
        return new MapDbOptions(bytes, volumes, onDamage, reuseSegments);
    }

    /** Returns these options with another factory for the MapDB volumes of the segments. */
    public MapDbOptions withVolumes(VolumeFactory factory) {
        return new MapDbOptions(segmentBytes, factory, onDamage, reuseSegments);
    }

    /** Returns these options with another treatment of damaged logs. */
    public MapDbOptions onDamage(OnDamage what) {
        return new MapDbOptions(segmentBytes, volumes, what, reuseSegments);
    }

    /** Returns these options with or without the reuse of segments. */
    public MapDbOptions withReuseSegments(boolean reuse) {
        return new MapDbOptions(segmentBytes, volumes, onDamage, reuse);
    }
}
