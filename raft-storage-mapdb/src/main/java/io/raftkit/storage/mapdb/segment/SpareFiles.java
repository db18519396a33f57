package io.raftkit.storage.mapdb.segment;

import io.raftkit.storage.mapdb.files.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The files of compacted segments that wait to be reused: only a few, and only while the disk has plenty of space.
 *
 * <p>The pool adapts to a log whose length fluctuates. If files were deleted because the pool was full, and the pool
 * later runs empty, its capacity grows by one for each segment that has to be created from scratch.
 *
 * <p>A spare has a temporary name, which is durable before the file changes. So a crash leaves either the intact
 * segment or a file that recovery deletes.
 */
final class SpareFiles {
    private static final int FIRST_PLACES = 8;

    /**
     * The pool's maximum capacity. With the default segment size this is 2 GiB, which is about the most that a log
     * grows between two snapshots with default settings.
     */
    private static final int MOST_PLACES = 32;

    private static final long CHECK_NANOS = 1_000_000_000;

    private final StoreDirectory directory;
    private final long segmentBytes;
    private final LongSupplier nanoTime;
    private final Deque<Path> files = new ArrayDeque<>();
    private long checkedAt;
    private long freeSegments;
    private int places = FIRST_PLACES;

    /** The number of files rejected because the pool was full. The capacity may still grow by this much. */
    private int refused;

    SpareFiles(StoreDirectory directory, long segmentBytes, LongSupplier nanoTime) {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        this.nanoTime = nanoTime;
    }

    /**
     * Renames the closed file of segment {@code number} for reuse. Returns false, and leaves the file, if the pool is
     * full, disk space is short, the file has another size, or the rename fails.
     */
    boolean keep(long number) throws IOException {
        Path file = directory.segment(number);
        checkSpace();
        if (!hasSpaceFor(files.size() + 1) || !Files.isRegularFile(file) || Files.size(file) != segmentBytes) {
            return false;
        }
        if (files.size() == places) {
            refused = Math.min(refused + 1, MOST_PLACES - places);
            return false;
        }
        try {
            directory.publish(file, directory.spare(number));
        } catch (IOException e) {
            if (!Files.exists(file)) {
                throw e; // the rename succeeded, so it was the directory sync that failed
            }
            return false; // a rename can fail on a full disk
        }
        files.add(directory.spare(number));
        return true;
    }

    private void checkSpace() {
        freeSegments = directory.usableBytes() / segmentBytes;
        checkedAt = nanoTime.getAsLong();
    }

    private boolean hasSpaceFor(int spares) {
        return freeSegments >= 2L * Math.max(FIRST_PLACES, spares);
    }

    /** Removes a reusable file from the pool, and returns it; null if there is none. */
    @Nullable
    Path take() {
        if (files.isEmpty() && refused > 0) {
            refused--;
            places++;
        }
        return files.poll();
    }

    int size() {
        return files.size();
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    /** Deletes one file of the pool if disk space is short, and returns whether it did. */
    boolean shrink() throws IOException {
        if (!files.isEmpty() && nanoTime.getAsLong() - checkedAt >= CHECK_NANOS) {
            checkSpace();
        }
        return !hasSpaceFor(files.size()) && deleteOne();
    }

    /** Deletes one file of the pool, and returns whether there was one. */
    boolean deleteOne() throws IOException {
        Path file = files.poll();
        if (file != null) {
            directory.delete(file);
        }
        return file != null;
    }
}
