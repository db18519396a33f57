package io.raftkit.server.settings;

import io.raftkit.model.NodeId;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.OwnerFile;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where a server keeps its data.
 *
 * @param directory null if the server runs in memory, or has a custom log and snapshot store and no directory
 * @param ownLog the application's log, or null
 * @param ownSnapshots the application's snapshot store, or null
 */
public record StoreSpec(
        @Nullable Directory directory,
        @Nullable LogStore ownLog,
        MapDbOptions logOptions,
        @Nullable SnapshotStore ownSnapshots,
        SnapshotFiles snapshotFiles) {
    /**
     * The data directory.
     *
     * @param application the application's name; may be empty
     * @param former the name or class whose data the application takes over; may be empty
     */
    public record Directory(Path path, boolean allowsForeignFiles, String application, String former) {
        /**
         * Records the class of {@code code} (the state machine or group setup) as the directory's owner. Fails if the
         * data belongs to another application.
         */
        public ServerDirectory claim(ServerDirectory opened, Object code) {
            opened.claimFor(OwnerFile.classOf(code), application, former);
            return opened;
        }
    }

    /** How snapshots are kept in files. */
    public record SnapshotFiles(int keep, SnapshotCompression compression) {
        public static final SnapshotFiles DEFAULTS = of(new GivenSettings());

        private static SnapshotFiles of(GivenSettings given) {
            int keep = given.get(Settings.KEEP);
            if (keep < 1) {
                throw BadInputException.of("{keep} must be at least 1, not {}", keep);
            }
            return new SnapshotFiles(keep, given.get(Settings.COMPRESSION));
        }

        public FileSnapshotStore open(Path path) {
            return FileSnapshotStore.open(path, keep, compression);
        }
    }

    /** The default log and snapshot store in the data directory {@code path}. */
    public static StoreSpec in(Path path) {
        return new StoreSpec(
                new Directory(path, false, "", ""), null, MapDbOptions.defaults(), null, SnapshotFiles.DEFAULTS);
    }

    /** See {@link ServerDirectory#openForImport(Path)}; null if there is no directory. */
    public @Nullable ServerDirectory openForImport() {
        Set<String> replaced = new HashSet<>();
        if (ownLog != null) {
            replaced.add("log");
        }
        if (ownSnapshots != null) {
            replaced.add("snapshots");
        }
        return directory == null
                ? null
                : ServerDirectory.openForImport(directory.path(), directory.allowsForeignFiles(), replaced);
    }

    static StoreSpec of(GivenSettings given, NodeId id) {
        LogStore log = given.orNull(Settings.LOG);
        SnapshotStore snapshots = given.orNull(Settings.SNAPSHOTS);
        boolean isInMemory = given.get(Settings.IN_MEMORY);
        Path path = isInMemory ? null : given.orNull(Settings.DIRECTORY);
        if (path == null && !isInMemory && (log == null || snapshots == null)) {
            throw BadInputException.of(
                    "{} {} needs {directory} to keep its log, or {inMemory} for a test",
                    given.has(Settings.GROUPS) ? "host" : "node",
                    id);
        }
        if (path == null && given.has(Settings.STATE_ON_DISK)) {
            throw BadInputException.of("a state on disk needs {directory}, and cannot be {inMemory}");
        }
        return new StoreSpec(
                path == null ? null : directory(given, path),
                log,
                path == null || log != null ? MapDbOptions.defaults() : logOptions(given),
                snapshots,
                path == null || snapshots != null ? SnapshotFiles.DEFAULTS : SnapshotFiles.of(given));
    }

    private static Directory directory(GivenSettings given, Path path) {
        return new Directory(
                path,
                // The files of the application's stores may have any names.
                given.get(Settings.FOREIGN_FILES) || given.has(Settings.LOG) || given.has(Settings.SNAPSHOTS),
                given.get(Settings.APPLICATION_NAME),
                given.get(Settings.FORMER_MACHINE));
    }

    private static MapDbOptions logOptions(GivenSettings given) {
        MapDbOptions options = MapDbOptions.defaults();
        options = given.find(Settings.SEGMENT_BYTES)
                .map(options::withSegmentBytes)
                .orElse(options);
        options = given.find(Settings.ON_DAMAGE).map(options::onDamage).orElse(options);
        return given.find(Settings.REUSE_SEGMENTS)
                .map(options::withReuseSegments)
                .orElse(options);
    }
}
