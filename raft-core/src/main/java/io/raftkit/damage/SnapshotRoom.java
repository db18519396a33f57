package io.raftkit.damage;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The disk space for the next snapshot of a store.
 *
 * @param snapshotBytes the size of the latest snapshot on disk: after compression, and without linked files
 * @param freeBytes the space that the next snapshot can take
 */
public record SnapshotRoom(Path directory, long snapshotBytes, long freeBytes) {
    /** Five segments of the default log. A log is allocated and freed in whole segments. */
    private static final long RESERVE_BYTES = 320L << 20;

    /** Implemented by the verifier of a snapshot store, because wrappers of a store expose its verifier. */
    public interface Source {
        /** Counts the files that the store would delete as free. Empty if a size is unknown. May block. */
        Optional<SnapshotRoom> room();

        /** Deletes the fallback snapshot if space is short for this store or others on its volume. May block. */
        default void makeRoom() {}
    }

    /** The space left after another snapshot of the same size; negative if that snapshot does not fit. */
    public long spareBytes() {
        return freeBytes - snapshotBytes;
    }

    /** The space that should be spare, for the growth of the state and of the log. At most the snapshot's size. */
    public long reserveBytes() {
        return Math.max(snapshotBytes / 4, Math.min(snapshotBytes, RESERVE_BYTES));
    }

    /** Whether less than the reserve is spare. */
    public boolean isShort() {
        return spareBytes() < reserveBytes();
    }

    /** Whether less than half of the reserve is spare. */
    public boolean isCritical() {
        return spareBytes() < reserveBytes() / 2;
    }

    /** The room after these bytes have been freed. */
    public SnapshotRoom plus(long bytes) {
        return new SnapshotRoom(directory, snapshotBytes, freeBytes + bytes);
    }
}
