package io.raftkit.storage.mapdb.segment;

import io.raftkit.error.DamagedLogException;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.mapdb.volume.Volume;

/** An open segment. Counts its users: the volume is closed when the log and all readers have released it. */
public final class SegmentFile {
    private final Path path;
    private final SegmentFrame frame;
    private final int salt;
    private final AtomicInteger users = new AtomicInteger(1);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Replaced only during recovery, before there are readers. */
    private Volume volume;

    private volatile boolean retired;
    private volatile long durableEnd;
    private volatile boolean isDamaged;

    SegmentFile(Path path, SegmentFrame frame, Volume volume) {
        this.path = path;
        this.frame = frame;
        this.salt = frame.checksum().salt();
        this.volume = volume;
    }

    public Path path() {
        return path;
    }

    public SegmentFrame frame() {
        return frame;
    }

    /** See {@link SegmentChecksum#salt}. */
    public int salt() {
        return salt;
    }

    public Volume volume() {
        return volume;
    }

    /** Continues with {@code opened}, after recovery has closed the previous volume to rename the file. */
    void reopened(Volume opened) {
        volume = opened;
    }

    /** Keeps the volume open until {@link #release}. */
    public void acquire() {
        users.incrementAndGet();
    }

    /** Like {@link #acquire}, without a lock of the log; returns false if the volume is closed. */
    boolean tryToAcquire() {
        return users.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
    }

    /** The batches before this offset are durable. Known only for a segment that this process writes; otherwise 0. */
    long durableEnd() {
        return durableEnd;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    void foundDamaged() {
        isDamaged = true;
    }

    void durableTo(long offset) {
        durableEnd = offset;
    }

    public void release() {
        if (users.decrementAndGet() == 0) {
            try {
                volume.close();
            } finally {
                closed.complete(null);
            }
        }
    }

    /**
     * Marks the segment as removed from the log, and releases the log's reference. The file is deleted or reused later.
     */
    public void retire() {
        retired = true;
        release();
    }

    public boolean isRetired() {
        return retired;
    }

    /**
     * Durably renames the retired file for reuse. Returns false if it still has readers, or {@link SpareFiles} does not
     * keep it.
     */
    public boolean keepAsSpare(SegmentFiles files) throws IOException {
        return closed.isDone() && files.keepAsSpare(frame.number());
    }

    /**
     * Durably deletes the file after {@link #retire}. If that is refused, as Windows may do while the file is open,
     * waits for the last reader and tries again. The wait is short, because a reader holds the file for one piece.
     */
    public void delete(StoreDirectory directory) throws IOException {
        try {
            directory.delete(path);
        } catch (FileSystemException e) {
            if (!Files.exists(path)) {
                throw e; // the file is gone, so it was the directory sync that failed
            }
            closed.join();
            directory.delete(path);
        }
    }

    /** The error for damage that begins at {@code offset}. */
    public DamagedLogException damage(long offset, String what) {
        return SegmentRecovery.damage(path, offset, what);
    }
}
