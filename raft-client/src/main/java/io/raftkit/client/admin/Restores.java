package io.raftkit.client.admin;

import io.raftkit.RaftHost;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Creates groups from backups. A backup may be larger than the heap, so it arrives in pieces, and waits in a file. */
public final class Restores {
    private static final Log LOG = Log.of(Restores.class);

    /** Limits concurrent restores, so that worker threads remain for other changes. */
    private static final int MAX_OPEN = 2;

    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
    private static final String SUFFIX = ".backup";

    /** Reads an uploaded file: an archive from HTTP, or the bare state from the client port. */
    @FunctionalInterface
    public interface Format {
        SnapshotStream open(Path file) throws IOException;
    }

    private static final class Upload {
        final AtomicLong restoredBytes = new AtomicLong();

        volatile @Nullable Path file;

        // Guarded by the enclosing {@code Restores}.
        long bytes;
        long touchedAt;
        boolean isWriting;

        @Nullable
        CompletableFuture<Void> result;

        boolean hasSucceeded() {
            return result != null && result.isDone() && !result.isCompletedExceptionally();
        }

        boolean isBusy() {
            return isWriting || (result != null && !result.isDone());
        }
    }

    private final RaftHost host;
    private final Workers workers;
    private final @Nullable Path directory;

    /** Guarded by this object. */
    private final Map<GroupId, Upload> uploads = new HashMap<>();

    /**
     * When each host last failed to answer {@link #checkName}, which then skips it for {@link #MAX_PAUSE}, so that a
     * dead host does not delay every restore.
     */
    private final Map<NodeId, Long> silentAt = new ConcurrentHashMap<>();

    Restores(RaftHost host, Workers workers, @Nullable Path directory) {
        this.host = host;
        this.workers = workers;
        this.directory = directory;
    }

    /** Deletes the uploads that a crash has left in the host's own directory. */
    static void clear(Path directory) {
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
                files.forEach(Restores::delete);
            } catch (IOException e) {
                LOG.warn("cannot delete the leftover backup uploads in {}: {}", directory, e.toString());
            }
        }
    }

    /** Appends a chunk to the group's upload. Offset 0 restarts the upload. */
    public synchronized CompletableFuture<Void> upload(GroupId group, long offset, Bytes piece) {
        Upload former = uploads.get(group);
        Path parent = directory;
        if (parent == null) {
            throw FailureCode.UNSUPPORTED.failure("a server in memory has no directory for a backup");
        }
        if (former != null && former.isBusy()) {
            throw FailureCode.CONFLICT.failure("another request is restoring group " + group);
        }
        if (host.isStored(group)) {
            throw FailureCode.GROUP_EXISTS.failure(
                    "group " + group + " exists: remove it, or restore under another name");
        }
        Upload open = former == null || former.result != null ? null : former;
        long expected = open == null ? 0 : open.bytes;
        if (offset != 0 && offset != expected) {
            throw FailureCode.CONFLICT.failure("the next piece of group " + group + " has the offset " + expected);
        }
        if (open == null && !hasRoom()) {
            throw FailureCode.UNAVAILABLE.failure("this server is restoring " + MAX_OPEN + " groups: try again later");
        }
        Upload upload = open == null ? new Upload() : open;
        uploads.put(group, upload);
        upload.isWriting = true;
        return workers.run(group, () -> write(parent, upload, offset, piece))
                .whenComplete((done, failure) -> written(upload, failure == null ? offset + piece.length() : offset))
                .copy();
    }

    /** Deletes abandoned uploads, and returns whether another upload may start. */
    private boolean hasRoom() {
        uploads.values().removeIf(upload -> {
            boolean isOver = !upload.isBusy() && System.nanoTime() - upload.touchedAt > MAX_PAUSE.toNanos();
            if (isOver) {
                delete(upload.file);
            }
            return isOver;
        });
        return uploads.values().stream()
                        .filter(upload -> upload.result == null || upload.isBusy())
                        .count()
                < MAX_OPEN;
    }

    private static void write(Path directory, Upload upload, long offset, Bytes piece) {
        try {
            Path file = upload.file;
            if (file == null) {
                DurableFiles.createDirectories(directory);
                file = Files.createTempFile(directory, "raftkit-", SUFFIX); // readable only by this user
                upload.file = file;
            }
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(offset).position(offset); // drops the remains of a failed write
                ByteBuffer bytes = piece.asByteBuffer();
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            }
        } catch (IOException e) {
            throw FailureCode.FAILED.failure("cannot keep the backup in " + directory + ": " + FailureCode.reason(e));
        }
    }

    private synchronized void written(Upload upload, long end) {
        upload.isWriting = false;
        upload.touchedAt = System.nanoTime();
        upload.bytes = end;
        if (workers.isClosed()) {
            delete(upload.file);
        }
    }

    /** Restores the uploaded file. A repeated call waits for the same restore, or returns its result. */
    public synchronized CompletableFuture<Void> restore(GroupId group, Format format, OtherHosts others) {
        Upload upload = uploads.get(group);
        Path file = upload == null ? null : upload.file;
        if (upload == null || file == null || upload.isWriting || (upload.hasSucceeded() && !host.isStored(group))) {
            throw FailureCode.CONFLICT.failure("no complete backup of group " + group
                    + " is here: send its pieces first, as 'raftkit group restore' does");
        }
        upload.touchedAt = System.nanoTime();
        if (upload.result == null) {
            upload.result = workers.run(
                            group, checkName(group, others), () -> restore(group, file, format, upload.restoredBytes))
                    .whenComplete((done, failure) -> delete(file));
        }
        return upload.result.copy();
    }

    /**
     * Refuses the restore if another host has the group. The restored cluster would supersede that running cluster, and
     * take over its clients.
     */
    private CompletableFuture<Void> checkName(GroupId group, OtherHosts others) {
        silentAt.values().removeIf(time -> System.nanoTime() - time > MAX_PAUSE.toNanos());
        return GroupRules.find(group, GroupRules.except(others.known(), silentAt.keySet()), others)
                .thenAccept(found -> {
                    found.failed().forEach((id, failure) -> {
                        if (FailureCode.of(failure) != FailureCode.NO_GROUP) {
                            silentAt.put(id, System.nanoTime());
                        }
                    });
                    GroupRules.requireFreeName(group, List.of(host.id()), found);
                });
    }

    private void restore(GroupId group, Path file, Format format, AtomicLong progress) {
        try (SnapshotStream backup = format.open(file)) {
            host.group(group).restore(backup, done -> {
                progress.set(done);
                if (workers.isClosed()) {
                    throw new IllegalStateException("the restore was aborted because the server is stopping");
                }
            });
        } catch (IOException | StorageException e) {
            throw FailureCode.NOT_RESTORED.failure("group " + group + " was not restored: " + FailureCode.reason(e));
        }
    }

    /** How many bytes of snapshot data the restore of this group has written so far. */
    public synchronized long restoredBytes(GroupId group) {
        Upload upload = uploads.get(group);
        return upload == null ? 0 : upload.restoredBytes.get();
    }

    /**
     * Deletes the files of idle uploads, after the workers were closed. A running write or restore deletes its file
     * when it ends.
     */
    synchronized void close() {
        uploads.values().stream().filter(upload -> !upload.isBusy()).forEach(upload -> delete(upload.file));
    }

    private static void delete(@Nullable Path file) {
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the uploaded backup {}, which keeps using disk space: {}", file, e.toString());
        }
    }
}
