package io.raftkit.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A requested RocksDB checkpoint of one commit. It is taken later, so that the applying thread does not wait. */
final class PendingCheckpoint {
    private final Store store;
    private final long number;
    private @Nullable Path directory;
    private @Nullable Exception failure;
    private Map<String, Integer> checksums = Map.of();
    private boolean isReleased;

    PendingCheckpoint(Store store, long number) {
        this.store = store;
        this.number = number;
    }

    /** The number of the last {@link Transaction} in the checkpoint. */
    long number() {
        return number;
    }

    /**
     * The checkpoint's directory, which does not change until {@link #release}. First writes the commit and takes the
     * checkpoint, if necessary.
     */
    Path directory() throws IOException {
        if (!isSettled()) {
            store.takeCheckpointsBefore(number + 1);
        }
        synchronized (this) {
            if (directory == null) {
                String reason = failure == null ? "the capture is closed" : failure.getMessage();
                throw new IOException(
                        "the RocksDB checkpoint of the captured state is not available: " + reason, failure);
            }
            return directory;
        }
    }

    /** The CRC32C of a table file in {@link #directory}; null if it is not known. */
    synchronized @Nullable Integer checksumOf(String name) {
        return checksums.get(name);
    }

    private synchronized boolean isSettled() {
        return directory != null || failure != null || isReleased;
    }

    synchronized void taken(Path files, Map<String, Integer> ofTables) {
        checksums = ofTables;
        directory = files;
        if (isReleased) {
            release();
        }
    }

    synchronized void failed(Exception cause) {
        failure = cause;
    }

    synchronized boolean isReleased() {
        return isReleased;
    }

    /** Deletes the checkpoint's files, or cancels the checkpoint if it has not been taken yet. */
    synchronized void release() {
        isReleased = true;
        if (directory != null) {
            store.discard(directory);
            directory = null;
        }
    }
}
