package io.raftkit.cli.backup;

import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.GroupId;
import io.raftkit.recovery.Evidence;
import io.raftkit.recovery.Survivor;
import io.raftkit.runtime.startup.StoreAssessment;
import io.raftkit.runtime.startup.StoreDescription;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The locked data directory of a stopped server, opened without the application's state machine. */
record StoppedServer(Path path, Stores directory, @Nullable PositionOnly state, Survivor survivor)
        implements AutoCloseable {
    /** Where a standalone node, or one group of a host, keeps its data. */
    interface Stores extends AutoCloseable {
        LogReport report();

        LogStore openLog();

        Path snapshots();

        Path state();

        /** Moves the data aside, so that the server can rejoin empty, and returns the data's new location. */
        Path setAside(String name) throws IOException;

        @Override
        void close();
    }

    private record OfLoneNode(ServerDirectory directory) implements Stores {
        @Override
        public LogReport report() {
            return LogInspection.of(directory.log());
        }

        @Override
        public LogStore openLog() {
            return MapDbLogStore.open(directory.log());
        }

        @Override
        public Path snapshots() {
            return directory.snapshots();
        }

        @Override
        public Path state() {
            return directory.state();
        }

        @Override
        public Path setAside(String name) throws IOException {
            return directory.setAside(name);
        }

        @Override
        public void close() {
            directory.close();
        }
    }

    /**
     * Opens a data directory.
     *
     * @param group which group of a host; may be null for a standalone node
     * @param elsewhere the directory of its state on disk, if that is not in the data directory
     */
    static StoppedServer open(Path path, @Nullable GroupId group, @Nullable Path elsewhere) throws IOException {
        if (elsewhere != null && !PositionOnly.existsIn(elsewhere)) {
            throw new BadInputException("--state " + elsewhere + " contains no MapDbState or RocksDbState");
        }
        Stores directory = stores(path, group);
        PositionOnly state = null;
        try {
            LogReport log = directory.report();
            if (group != null && !group.equals(log.owner().group())) {
                throw new BadInputException(
                        path + " has the group " + log.owner().group() + ", not " + group);
            }
            Path onDisk = elsewhere == null ? directory.state() : elsewhere;
            if (PositionOnly.existsIn(onDisk)) {
                state = PositionOnly.open(onDisk);
            }
            try {
                return new StoppedServer(path, directory, state, survivor(directory, log.owner(), state));
            } catch (StorageException e) {
                if (state != null || e instanceof DamagedStateException || !hasGap(path, directory, log)) {
                    throw e;
                }
                throw new BadInputException(
                        "the log in " + path + " begins after entry "
                                + log.shape().base()
                                + ", but no snapshot or state there reaches that entry: name the directory of a"
                                + " MapDbState or RocksDbState with --state. With another store, call"
                                + " io.raftkit.recovery.Survivor in your program",
                        e);
            }
        } catch (IOException | RuntimeException e) {
            close(directory, state);
            throw e;
        }
    }

    private static Stores stores(Path path, @Nullable GroupId group) throws IOException {
        if (!StoppedReplica.isHost(path)) {
            return new OfLoneNode(ServerDirectory.openStopped(path));
        } else if (group == null) {
            throw new BadInputException(path + " belongs to a host of groups: name one with --group");
        }
        return new StoppedReplica(path, group);
    }

    private static boolean hasGap(Path path, Stores directory, LogReport report) throws IOException {
        if (!report.isSound()) {
            return false;
        }
        StoreDescription.Log log =
                new StoredEntries(path.resolve("log"), report.owner().group()).describe();
        return new StoredFiles(directory.snapshots(), log)
                .assess(StoreDescription.State.onHeap())
                .findings()
                .containsKey(StoreAssessment.Finding.GAP);
    }

    private static Survivor survivor(Stores of, LogReport.Owner owner, @Nullable PositionOnly state) {
        LogStore log = of.openLog();
        SnapshotStore snapshots =
                Files.isDirectory(of.snapshots()) ? FileSnapshotStore.open(of.snapshots()) : new MemorySnapshotStore();
        return state == null
                ? Survivor.open(owner.group(), owner.node(), log, snapshots)
                : Survivor.open(owner.group(), owner.node(), log, snapshots, state);
    }

    private static void close(Stores directory, @Nullable PositionOnly state) {
        try (directory) {
            if (state != null) {
                state.close();
            }
        }
    }

    Evidence evidence() {
        return survivor.evidence();
    }

    @Override
    public void close() {
        try {
            survivor.close();
        } finally {
            close(directory, state);
        }
    }
}
