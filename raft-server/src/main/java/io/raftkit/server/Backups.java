package io.raftkit.server;

import io.raftkit.Administration;
import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.client.BackupSource;
import io.raftkit.error.RaftException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.recovery.Restore;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.runtime.session.ImportedState;
import io.raftkit.server.settings.StoreSpec;
import io.raftkit.server.setup.BackupDirectory;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Saves a running cluster in a file, and starts a new cluster from such a file. Neither needs the state machine, so
 * both work in any process, and for a state on the heap or on disk.
 *
 * <pre>{@code
 * Snapshot saved = Backups.save(client.administration(), file, (done, total) -> {});
 * Backups.restore(file, Path.of("data"), Endpoint.parse("n1=host1:7000"), (done, total) -> {});
 * }</pre>
 */
public final class Backups {
    private static final Log LOG = Log.of(Backups.class);

    /** Called repeatedly, on the thread that saves or restores. */
    @FunctionalInterface
    public interface Progress {
        /** Reports how many bytes of the state have been written so far. */
        void update(long doneBytes, long totalBytes);
    }

    private Backups() {}

    /**
     * Saves every write that was acknowledged before this call. Blocks until the file is durable and verified; until
     * then, the file has a temporary name.
     *
     * @param cluster the administration of a node in this process, or of a client with the rights of an administrator
     * @return the saved snapshot's description, with the cluster id, the last entry and the time of the backup
     * @throws RaftException if no server makes a backup, see {@link Administration#backup}
     * @throws IOException if the file exists or cannot be written, or the server fails meanwhile
     */
    public static Snapshot save(Administration cluster, Path file, Progress progress) throws IOException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        try (SnapshotStream backup = await(cluster.backup())) {
            long total = backup.snapshot().sizeBytes();
            return SnapshotArchive.save(backup, file, done -> progress.update(done, total));
        }
    }

    /**
     * Makes a backup of a state machine that you have filled with existing data. {@linkplain #restore Restore} it, and
     * start the servers with empty state machines. Needs space for two copies of the state beside {@code file}.
     *
     * @param filled the state machine, on the heap or on disk, and not in use by a node. It is not closed
     * @throws IOException if the file exists or cannot be written
     */
    public static Snapshot create(StateMachine filled, Path file, Progress progress) throws IOException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Path temporary = Files.createTempDirectory(parent, file.getFileName() + ".");
        try (SnapshotStore store = FileSnapshotStore.open(temporary);
                ThreadEventLoops loops = new ThreadEventLoops()) {
            Snapshot state =
                    ImportedState.write(filled, store, loops.open("import").currentTimeMillis());
            try (SnapshotStream backup = new SnapshotStream(state, store.open(state))) {
                return SnapshotArchive.save(backup, file, done -> progress.update(done, state.sizeBytes()));
            }
        } finally {
            ServerDirectory.delete(temporary);
        }
    }

    private static SnapshotStream await(CompletableFuture<SnapshotStream> backup) throws IOException {
        try {
            return backup.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RaftException refusal) {
                throw refusal;
            }
            throw new IOException("the backup has failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            if (!backup.cancel(false) && !backup.isCompletedExceptionally()) {
                backup.join().close();
            }
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the backup was interrupted");
        }
    }

    /**
     * Creates the data directory of a server that is the only member of a new cluster, with the state in a backup.
     * Other servers join it with empty directories. If this fails, no server starts in the directory until a restore
     * has succeeded. For custom stores, see {@link RaftServerBuilder#restore}.
     *
     * @param directory new or empty
     * @param self the id of the server, and its Raft address
     * @return the first snapshot of the new cluster
     * @throws IOException if the backup is corrupt, or the directory contains data or cannot be written
     */
    public static Snapshot restore(Path file, Path directory, Endpoint self, Progress progress) throws IOException {
        GroupId group;
        try {
            group = groupOf(file);
        } catch (IOException unreadable) {
            try {
                ServerDirectory.markFailedRestore(directory, Restore.as(GroupId.DEFAULT, self));
            } catch (BadInputException | StorageException e) {
                throw new IOException(e.getMessage(), e);
            }
            throw unreadable;
        }
        return restore(file, directory, group, self, progress);
    }

    /**
     * Returns the {@code group} setting of the standalone servers from which a backup was taken. Returns the default
     * group if the backup comes from a multi-group host or from a release before 0.4.0.
     *
     * @throws IOException if the file is corrupt, or is not a backup
     */
    public static GroupId groupOf(Path file) throws IOException {
        return SnapshotArchive.origin(file)
                .filter(SnapshotStream.Origin::isOfLoneNode)
                .map(SnapshotStream.Origin::group)
                .orElse(GroupId.DEFAULT);
    }

    /**
     * Like {@link #restore(Path, Path, Endpoint, Progress)}, but uses the given group name instead of {@link #groupOf}.
     */
    public static Snapshot restore(Path file, Path directory, GroupId group, Endpoint self, Progress progress)
            throws IOException {
        return restore(file, directory, Restore.as(group, self), progress);
    }

    /**
     * Like {@link #restore(Path, Path, Endpoint, Progress)}, but also supports a new cluster with several initial
     * members: pass {@code Restore.among(Backups.groupOf(file), id, members)} on each of them.
     */
    public static Snapshot restore(Path file, Path directory, Restore server, Progress progress) throws IOException {
        return restore(file, StoreSpec.in(directory), server, progress);
    }

    static Snapshot restore(Path file, StoreSpec stores, Restore server, Progress progress) throws IOException {
        try (ServerDirectory data = stores.openForImport();
                SnapshotStream backup = openOrMarkFailed(file, stores, data, server)) {
            long total = backup.snapshot().sizeBytes();
            Snapshot first = server.into(
                    ServedNode.log(stores, data, false),
                    ServedNode.snapshots(stores, data),
                    backup,
                    done -> progress.update(done, total));
            if (data != null) {
                data.importedBy(server.self().id());
            }
            return first;
        } catch (BadInputException | StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Creates and starts a group on a running host, with the state in a backup of any group or standalone cluster. The
     * host is its only member; other hosts join it. If this fails, the host has no such group.
     *
     * @throws IllegalStateException if the host has the group, or {@code groups(..)} gives it no state machine
     * @throws IOException if the backup is corrupt, or cannot be written
     */
    public static RaftNode restore(Path file, RaftHost host, GroupId group, Progress progress) throws IOException {
        GroupBuilder builder = host.group(group);
        try (SnapshotStream backup = open(file)) {
            long total = backup.snapshot().sizeBytes();
            return builder.restore(backup, done -> progress.update(done, total));
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * The backups in a directory written by {@code raftkit backup --all-groups}, for {@code RemoteHosts.restoreGroups}.
     * Logs a warning if groups may be missing because a host did not answer during the backup.
     *
     * @return a new map, from which you can remove groups
     * @throws IOException if the backup is unfinished, or the files differ from its manifest
     */
    public static Map<GroupId, BackupSource> groupsIn(Path directory) throws IOException {
        Map<GroupId, BackupSource> backups = new TreeMap<>();
        BackupDirectory source = new BackupDirectory(directory);
        source.files().forEach((group, file) -> backups.put(group, () -> open(file)));
        source.warning().ifPresent(LOG::warn);
        return backups;
    }

    private static SnapshotStream openOrMarkFailed(
            Path file, StoreSpec stores, @Nullable ServerDirectory data, Restore server) throws IOException {
        try {
            return open(file);
        } catch (IOException e) {
            server.markFailed(ServedNode.log(stores, data, false), ServedNode.snapshots(stores, data));
            throw e;
        }
    }

    private static SnapshotStream open(Path file) throws IOException {
        return new SnapshotStream(SnapshotArchive.describe(file), SnapshotArchive.open(file));
    }
}
