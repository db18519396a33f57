package io.raftkit.cli.backup;

import io.raftkit.damage.SnapshotHeaders;
import io.raftkit.damage.StateDamage;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.startup.StoreAssessment;
import io.raftkit.runtime.startup.StoreDescription;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Describes a node's snapshots and state on disk to {@link StoreAssessment}, without locks or changes: the server may
 * be running.
 */
public final class StoredFiles {

    private final Path snapshots;
    private final StoreDescription.@Nullable Log log;
    private final Map<Path, String> corrupt = new LinkedHashMap<>();

    /** {@code log} is null if there is no readable log; the snapshots may then belong to any node. */
    public StoredFiles(Path snapshots, StoreDescription.@Nullable Log log) {
        this.snapshots = snapshots;
        this.log = log;
    }

    /** Describes the state in a directory without opening it. */
    public static StoreDescription.State unreadState(Path directory) {
        String[] files = directory.toFile().list();
        return files == null || files.length == 0
                ? StoreDescription.State.onHeap()
                : StoreDescription.State.unread(
                        new StateDamage(directory).lastCommit().orElse(null));
    }

    /** The snapshot files, intact or not, the newest first. */
    public List<Path> newestFirst() throws IOException {
        return Files.isDirectory(snapshots) ? SnapshotArchive.list(snapshots) : List.of();
    }

    /** Whether the default snapshot store has left files here. On a host, it has no lock file. */
    public boolean isOfDefaultStore() throws IOException {
        return Files.exists(snapshots.resolve("snapshots.lock"))
                || !newestFirst().isEmpty();
    }

    /** Reads a whole snapshot. If that fails, later assessments count it as corrupt. */
    public Snapshot verify(Path file) throws IOException {
        try {
            return SnapshotArchive.verify(file, read -> {});
        } catch (IOException e) {
            if (Files.exists(file)) { // otherwise the server has replaced it meanwhile
                corrupt.put(file, ErrorText.of(e));
            }
            throw e;
        }
    }

    /** Assesses whether a node could start from this state or from the latest snapshot. */
    public StoreAssessment assess(StoreDescription.State state) throws IOException {
        return assessUpTo(Long.MAX_VALUE, state);
    }

    /** Like {@link #assess}, but ignores snapshots after entry {@code index}. */
    StoreAssessment assessUpTo(long index, StoreDescription.State state) throws IOException {
        try (SnapshotStore store = FileSnapshotStore.open(snapshots)) {
            StoreDescription.Snapshots files = new Unclaimed(SnapshotHeaders.of(store), index, store.note());
            return StoreAssessment.of(new StoreDescription(log == null ? emptyLog() : log, files, state));
        }
    }

    private static StoreDescription.Log emptyLog() {
        RecoveredLog empty = new RecoveredLog.Scan(Incarnation.UNKNOWN, LogId.ZERO).finish();
        return new StoreDescription.Log(GroupId.DEFAULT, NodeId.of("it"), empty, index -> OptionalLong.empty());
    }

    private final class Unclaimed implements StoreDescription.Snapshots {

        private final List<SnapshotHeaders.Header> headers;
        private final long upTo;
        private final Bytes note;

        Unclaimed(List<SnapshotHeaders.Header> headers, long upTo, Bytes note) {
            this.headers = headers;
            this.upTo = upTo;
            this.note = note;
        }

        @Override
        public @Nullable Snapshot latest() {
            return list().stream()
                    .filter(each -> each.index() <= upTo)
                    .findFirst()
                    .orElse(null);
        }

        @Override
        public List<Snapshot> list() {
            return headers.stream()
                    .filter(header -> !corrupt.containsKey(header.file()))
                    .map(SnapshotHeaders.Header::position)
                    .toList();
        }

        @Override
        public Incarnation incarnationOf(Snapshot snapshot) {
            return headers.stream()
                    .filter(header -> header.position().equals(snapshot))
                    .map(SnapshotHeaders.Header::incarnation)
                    .findFirst()
                    .orElse(Incarnation.UNKNOWN);
        }

        /** Returns {@code latest}, because the list of snapshots already leaves out corrupt files. */
        @Override
        public Snapshot newestIntact(Snapshot latest) {
            return latest;
        }

        @Override
        public Optional<String> damage() {
            return corrupt.values().stream().findFirst();
        }

        @Override
        public List<SnapshotHeaders.Header> headers() {
            return headers;
        }

        @Override
        public boolean needsOwnerCheck() {
            return log != null;
        }

        @Override
        public boolean isIgnored(Snapshot latest) {
            return false;
        }

        @Override
        public Bytes note() {
            return note;
        }
    }
}
