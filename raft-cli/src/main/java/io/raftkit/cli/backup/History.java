package io.raftkit.cli.backup;

import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.recovery.Rewind;
import io.raftkit.runtime.startup.StoreAssessment.Finding;
import io.raftkit.runtime.startup.StoreDescription;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.DurableFiles;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the files of a stopped node, or of one group on a stopped host: its log, and the states from
 * which that log can be replayed.
 */
final class History {
    /**
     * A state from which entries can be applied.
     *
     * @param path a snapshot file, or the directory of a state on disk
     */
    record Start(Path path, SnapshotMetadata position, StoreDescription.State state) {
        long index() {
            return position.lastIncluded().index();
        }
    }

    private final Path data;
    private final StoredEntries entries;
    private final Path snapshots;
    private final Path state;
    private final StoredFiles stored;
    private final Consumer<String> notes;

    /** {@code elsewhere} is the directory of a state on disk that is not in the data directory. */
    History(Path data, @Nullable GroupId group, @Nullable Path elsewhere, Consumer<String> notes) throws IOException {
        this.data = data;
        this.notes = notes;
        ServerDirectory.refuseCustomStores(data);
        boolean isOfHost = StoppedReplica.isHost(data);
        if (isOfHost && group == null) {
            throw new BadInputException(data + " belongs to a host of groups: name one with --group");
        }
        if (elsewhere != null && !PositionOnly.existsIn(elsewhere)) {
            throw new BadInputException("--state " + elsewhere + " contains no MapDbState or RocksDbState");
        }
        Path log = data.resolve("log");
        entries =
                new StoredEntries(log, group == null ? LogInspection.owner(log).group() : group);
        StoppedReplica.requireEntriesIn(log, entries.report());
        LogReport.Owner owner = entries.report().owner();
        Path files = isOfHost ? StoppedReplica.files(data, owner.group(), owner.incarnation()) : data;
        snapshots = files.resolve("snapshots");
        state = elsewhere == null ? files.resolve("state") : elsewhere;
        stored = new StoredFiles(snapshots, entries.describe());
    }

    StoredEntries entries() {
        return entries;
    }

    /** Whether a path is inside the log, groups, snapshots or state directory that this object reads. */
    boolean contains(Path path) {
        return Stream.of(data.resolve("log"), data.resolve("groups"), snapshots, state)
                .anyMatch(store -> path.toAbsolutePath()
                        .normalize()
                        .startsWith(store.toAbsolutePath().normalize()));
    }

    /**
     * Finds a snapshot or state at or before the rewind point; empty if the log is replayed from its first entry.
     *
     * @param backup a file to use instead of the server's own snapshots
     * @throws BadInputException if there is no such state; the message names the earliest entry to which a rewind is
     *     possible, if any
     */
    Optional<Start> startFor(RewindPoint cut, @Nullable Path backup) throws IOException {
        Start earliest = null;
        for (Path file : backup == null ? stored.newestFirst() : List.of(backup)) {
            Start start = backup == null ? snapshot(file) : backup(file);
            if (start != null && cut.keeps(start.index(), start.position().timestamp())) {
                if (backup == null) {
                    requireUsable(start.index(), start.state());
                }
                return Optional.of(start);
            }
            earliest = start == null ? earliest : start;
        }
        LogId base = entries.report().shape().base();
        if (base.index() == 0) {
            if (cut.lastKept().isEmpty()) {
                throw new BadInputException(
                        data + " cannot be recovered to a point before entry 1: choose a later point");
            }
            return Optional.empty();
        }
        Start onDisk = stateOnDisk();
        if (onDisk != null && cut.keeps(onDisk.index(), onDisk.position().timestamp())) {
            requireUsable(onDisk.index(), onDisk.state());
            return Optional.of(onDisk);
        }
        // If the snapshots were moved or belong to another node or cluster, report that instead of the error below.
        if (backup == null) {
            stored.assess(StoredFiles.unreadState(state)).tolerateOnly(Finding.CORRUPT, Finding.GAP, Finding.DIVERGED);
        }
        String reach = Stream.of(earliest, onDisk)
                .filter(Objects::nonNull)
                .min(Comparator.comparingLong(Start::index))
                .map(Start::position)
                .map(first ->
                        " can go back to " + RewindPoint.describe(first.lastIncluded(), first.timestamp()) + " at most")
                .orElse(" has no snapshot or state from which its log can be replayed");
        throw new BadInputException(data + reach + ". Its log begins after entry " + base + ": name a backup from"
                + " after that entry with --from, try the directory of another member, or restore a backup."
                + " For an entry from before a recovery or restore, use a directory of the former cluster");
    }

    /**
     * Fails unless a node could start from the stored files, ignoring snapshots after entry {@code index}. Tolerates
     * corrupt snapshots, because {@link #startFor} has skipped them.
     */
    private void requireUsable(long index, StoreDescription.State onDisk) throws IOException {
        stored.assessUpTo(index, onDisk).tolerateOnly(Finding.CORRUPT);
    }

    private @Nullable Start snapshot(Path file) {
        try {
            return ifContinued(file, stored.verify(file).metadata(), StoreDescription.State.onHeap());
        } catch (IOException e) {
            notes.accept("A snapshot is left out: " + ErrorText.of(e));
            return null;
        }
    }

    /**
     * Verifies a backup. Its last entry must still be in the log, because only that entry's timestamp shows that the
     * backup comes from the same cluster.
     */
    private Start backup(Path file) throws IOException {
        Snapshot saved = SnapshotArchive.verify(file, read -> {});
        Start start = ifContinued(file, saved.metadata(), StoreDescription.State.onHeap());
        LogId base = entries.report().shape().base();
        if (start == null || start.index() == base.index()) {
            throw new BadInputException("--from " + file + " ends with entry " + saved.lastIncluded() + ", which is not"
                    + " in the log of " + data + ": name a backup of this cluster from after entry " + base);
        }
        return start;
    }

    /**
     * The state on disk as a {@link Start}; null if there is none, or the log does not continue it. Opens a copy,
     * because opening a state writes to its files.
     */
    private @Nullable Start stateOnDisk() throws IOException {
        if (!PositionOnly.existsIn(state)) {
            return null;
        }
        Path copy = Files.createTempDirectory("raftkit-state");
        try {
            copy(state, copy);
            try (PositionOnly opened = PositionOnly.open(copy)) {
                Optional<SnapshotMetadata> position = Rewind.positionOf(opened);
                return position.isEmpty()
                        ? null
                        : ifContinued(state, position.get(), StoreDescription.State.at(opened.position()));
            }
        } finally {
            ServerDirectory.delete(copy);
        }
    }

    private @Nullable Start ifContinued(Path path, SnapshotMetadata position, StoreDescription.State onDisk)
            throws IOException {
        return entries.describe().continues(position) ? new Start(path, position, onDisk) : null;
    }

    /** Copies a directory durably. */
    static void copy(Path from, Path to) throws IOException {
        DurableFiles.createDirectories(to);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, file -> !file.endsWith("lost+found"))) {
            for (Path file : files) {
                Path target = to.resolve(file.getFileName());
                if (Files.isDirectory(file)) {
                    copy(file, target);
                } else {
                    try (FileChannel written = FileChannel.open(Files.copy(file, target), StandardOpenOption.WRITE)) {
                        written.force(true);
                    }
                }
            }
        }
        DurableFiles.syncDirectory(to);
    }
}
