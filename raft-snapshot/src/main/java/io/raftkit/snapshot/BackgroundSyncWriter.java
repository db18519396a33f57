package io.raftkit.snapshot;

import io.raftkit.libraries.Pieces;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes a long file sequentially and syncs it in small steps in the background, because the log on the same disk waits
 * while a large sync is in progress. A write waits for the disk only if too much data is not durable yet.
 *
 * <p>A failed write may leave partial data, and a failed sync may lose written data. Both close the channel, so that
 * nothing more is written.
 */
final class BackgroundSyncWriter {
    /** A background sync starts when at least this much data is not durable. */
    static final int SYNC_BYTES = 2 << 20;

    static final int MOST_UNSYNCED_BYTES = 8 << 20;
    private static final long IDLE_SECONDS = 5;

    /** Runs the background syncs, one thread for each sync in progress; idle threads end after 5 s. */
    private static final Executor SYNCS = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("snapshot-sync").daemon().factory());

    private final FileChannel channel;
    private final Path file;
    private final Executor syncs;
    private final long mostUnsyncedBytes;

    /** The last sync that was started. When it has succeeded, all data written before it is durable. */
    private volatile CompletableFuture<Void> sync = CompletableFuture.completedFuture(null);

    /** The failure of a sync. A later sync could not make that data durable, so none is started. */
    private volatile @Nullable IOException failedSync;

    private long writtenBytes;
    private long syncedBytes;

    /** The number of bytes that will be durable when {@link #sync} has succeeded. */
    private long syncingBytes;

    BackgroundSyncWriter(FileChannel channel, Path file) {
        this(channel, file, SYNCS);
    }

    BackgroundSyncWriter(FileChannel channel, Path file, long mostUnsyncedBytes) {
        this(channel, file, SYNCS, mostUnsyncedBytes);
    }

    BackgroundSyncWriter(FileChannel channel, Path file, Executor syncs) {
        this(channel, file, syncs, MOST_UNSYNCED_BYTES);
    }

    private BackgroundSyncWriter(FileChannel channel, Path file, Executor syncs, long mostUnsyncedBytes) {
        this.mostUnsyncedBytes = mostUnsyncedBytes;
        this.channel = channel;
        this.file = file;
        this.syncs = syncs;
    }

    /** Writes all of {@code source} at the position of the channel. */
    void write(ByteBuffer source) throws IOException {
        writtenBytes += source.remaining();
        try {
            while (source.hasRemaining()) {
                Pieces.write(channel, source);
            }
        } catch (IOException e) {
            throw giveUp(e);
        }
        if (sync.isDone() || writtenBytes - syncedBytes > mostUnsyncedBytes) {
            awaitSync();
            if (writtenBytes - syncedBytes >= SYNC_BYTES) {
                sync = CompletableFuture.runAsync(this::force, syncs);
                syncingBytes = writtenBytes;
            }
        }
    }

    /** Makes all written data durable. */
    void sync() throws IOException {
        awaitSync();
        force();
        throwIfSyncFailed();
        syncedBytes = writtenBytes;
    }

    /**
     * Whether a sync has failed, so that data that can be read from the file may be missing on the disk. Waits for the
     * sync in progress. Thread-safe.
     */
    boolean hasLostWrites() {
        sync.join();
        return failedSync != null;
    }

    private void force() {
        try {
            channel.force(true);
        } catch (IOException | RuntimeException e) {
            failedSync = e instanceof IOException failure ? failure : new IOException(e);
        }
    }

    private void awaitSync() throws IOException {
        sync.join();
        throwIfSyncFailed();
        syncedBytes = syncingBytes;
    }

    private void throwIfSyncFailed() throws IOException {
        IOException failure = failedSync;
        if (failure != null) {
            throw giveUp(failure);
        }
    }

    private IOException giveUp(IOException cause) throws IOException {
        channel.close();
        return new IOException("cannot write " + file + ": " + cause, cause);
    }
}
