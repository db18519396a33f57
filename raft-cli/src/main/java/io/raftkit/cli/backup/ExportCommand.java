package io.raftkit.cli.backup;

import io.raftkit.cli.terminal.NewPathConverter;
import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.startup.StoreAssessment.Finding;
import io.raftkit.runtime.startup.StoreDescription;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.LogInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Copies the state of a server into a file: its newest snapshot, or if there is none, the state computed from its log.
 */
@Command(
        name = "export",
        description = {
            "Copies the newest snapshot of a server into a file, and verifies the copy. The server may run.",
            "The file lacks later writes: 'raftkit backup' includes them. If there is no snapshot, the command fails,",
            "except in raft-examples.jar for its key-value store, whose state it computes from the log."
        },
        footer = {"", "Exit codes: 0 if the copy is complete, 1 if not, 2 on wrong usage."})
final class ExportCommand implements Callable<Integer> {
    private static final String LATER_WRITES =
            "Later writes are not in the file. To include them, use 'raftkit backup'.";

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data directory of a server, or the directory of its snapshots.")
    private Path data = Path.of("");

    @Option(
            names = "--file",
            required = true,
            paramLabel = "FILE",
            converter = NewPathConverter.class,
            description = "The new file.")
    private Path file = Path.of("");

    @Option(names = "--group", paramLabel = "NAME", description = "If the server is a host of groups: the group.")
    private @Nullable GroupId group;

    @Mixin
    private SnapshotWork work = new SnapshotWork();

    private final Function<Path, Optional<StateMachine>> machines;

    ExportCommand(Function<Path, Optional<StateMachine>> machines) {
        this.machines = machines;
    }

    @Override
    public Integer call() throws IOException {
        if (group != null) {
            return exportOf(group);
        } else if (Files.isDirectory(data.resolve("groups")) && StoppedReplica.isHost(data)) {
            throw new IOException(data + " belongs to a host of groups: name one with --group");
        }
        Path ofServer = data.resolve("snapshots");
        Path directory = Files.isDirectory(ofServer) ? ofServer : data;
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + data);
        }
        SnapshotWork.requireNew(file);
        Path log = data.resolve("log");
        Optional<Path> newest = SnapshotArchive.newest(directory);
        if (newest.isPresent()) {
            return export(newest.get());
        }
        ServerDirectory.refuseCustomStores(data);
        if (!Files.isDirectory(log)) {
            throw new IOException("there is no complete snapshot in " + directory + ", and no log in " + data);
        }
        StateMachine machine = machines.apply(data)
                .orElseThrow(() -> new IOException("there is no snapshot in " + directory + ", and only the application"
                        + " can compute its state from the log: start the server, and use 'raftkit backup'"));
        return exportState(new LogState(log, machine));
    }

    private int exportOf(GroupId name) throws IOException {
        Path directory = StoppedReplica.snapshotsOf(data, name);
        SnapshotWork.requireNew(file);
        Optional<Path> newest = Files.isDirectory(directory) ? SnapshotArchive.newest(directory) : Optional.empty();
        if (newest.isEmpty()) {
            ServerDirectory.refuseCustomStores(Objects.requireNonNull(directory.getParent()));
            throw new IOException("group " + name + " has no snapshot in " + data + ": start the host, and use"
                    + " 'raftkit backup --group " + name + "'");
        }
        return export(newest.get());
    }

    /**
     * Copies a snapshot file. Tolerates an unreadable log, or entries missing between the snapshot and the log, because
     * an export may be the last way to save the data.
     */
    private int export(Path snapshot) throws IOException {
        List<String> notes = new ArrayList<>();
        StoreDescription.Log log = null;
        if (group != null || Files.isDirectory(data.resolve("log"))) {
            notes.add(LATER_WRITES);
            try {
                log = readLog(data.resolve("log"));
            } catch (IOException | StorageException | BadInputException e) {
                notes.add("Check the cluster id: the snapshot was not compared with the log. " + ErrorText.of(e));
            }
        }
        Path directory = Objects.requireNonNull(snapshot.toAbsolutePath().getParent());
        new StoredFiles(directory, log)
                .assessUpTo(
                        SnapshotArchive.describe(snapshot).index(),
                        StoredFiles.unreadState(directory.resolveSibling("state")))
                .tolerateOnly(Finding.GAP);
        return copy(snapshot, notes);
    }

    private StoreDescription.Log readLog(Path log) throws IOException {
        StoredEntries entries =
                new StoredEntries(log, group == null ? LogInspection.owner(log).group() : group);
        StoppedReplica.requireEntriesIn(log, entries.report());
        return entries.describe();
    }

    private int copy(Path snapshot, List<String> notes) throws IOException {
        Snapshot described = SnapshotArchive.describe(snapshot);
        Snapshot copied =
                SnapshotWork.withProgress(described, progress -> SnapshotArchive.copy(snapshot, file, progress));
        return work.done(copied, "exported " + SnapshotWork.describe(copied) + " to " + file, notes);
    }

    /** Writes the state to a snapshot in a temporary directory beside the file, and copies that. */
    private int exportState(LogState state) throws IOException {
        Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent(), "the file has a name");
        Path temporary = Files.createTempDirectory(parent, file.getFileName() + ".");
        try (SnapshotStore store = FileSnapshotStore.open(temporary)) {
            try (SnapshotStore.Writer writer = store.begin(state.metadata())) {
                state.writeTo(writer.output());
                writer.commit();
            }
            List<String> notes = new ArrayList<>();
            notes.add("There was no snapshot, so this is the state after the last entry of the log.");
            if (!state.isCommitted() && state.metadata().lastIncluded().index() > 1) {
                notes.add(uncommitted(state.metadata().lastIncluded()));
            }
            return copy(SnapshotArchive.newest(temporary).orElseThrow(), notes);
        } finally {
            ServerDirectory.delete(temporary);
        }
    }

    private static String uncommitted(LogId last) {
        return "Entries 2 to " + last.index() + " may never have been committed (a single log cannot show this): the"
                + " last writes may be unacknowledged.";
    }
}
