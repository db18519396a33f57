package io.raftkit.cli.backup;

import io.raftkit.cli.terminal.Output;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The common part of the snapshot commands: a progress bar while a file is processed, then the result as text or JSON.
 */
final class SnapshotWork {
    @Option(names = "--json", description = "Print JSON for scripts.")
    private boolean isJson;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    /** Reads or writes a snapshot. */
    @FunctionalInterface
    interface Task {
        /** Reports the number of processed bytes to {@code progress} as it goes. */
        Snapshot run(LongConsumer progress) throws IOException;
    }

    /** Runs a task that processes the state of a snapshot, and shows its progress. */
    static Snapshot withProgress(Snapshot of, Task task) throws IOException {
        ProgressBar bar = ProgressBar.onTerminal(of.sizeBytes());
        try {
            return task.run(bar::update);
        } finally {
            bar.clear();
        }
    }

    /** Fails if the file to write already exists, or its directory does not. */
    static void requireNew(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new IOException(file + " exists: name a new file");
        }
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
    }

    /** Prints the result, and returns the exit code. */
    int done(Snapshot snapshot, String result, List<String> notes) {
        print(
                Output.of(command),
                isJson,
                snapshot,
                Stream.concat(Stream.of(result), notes.stream()).toList());
        return 0;
    }

    static void print(Output out, boolean isJson, Snapshot snapshot, List<String> lines) {
        if (isJson) {
            out.println(json(snapshot).put("done", String.join("\n", lines)));
        } else {
            lines.forEach(out::println);
        }
    }

    private static ObjectNode json(Snapshot snapshot) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("cluster", cluster(snapshot))
                .put("index", snapshot.index())
                .put("term", snapshot.lastIncluded().term())
                .put("time", time(snapshot).orElse(null))
                .put("sizeBytes", snapshot.sizeBytes());
    }

    /** The contents of a snapshot in words. */
    static String describe(Snapshot snapshot) {
        String time = time(snapshot).map(known -> " of " + known).orElse(" (before the first command)");
        return "state up to entry " + snapshot.lastIncluded() + time + ", " + snapshot.sizeBytes()
                + " bytes, cluster " + cluster(snapshot) + ", members "
                + snapshot.metadata().configuration().members();
    }

    /** The group recorded in a backup file, as a suffix for {@link #describe}; empty for the default group. */
    static String group(Path file) throws IOException {
        return SnapshotArchive.origin(file)
                .map(SnapshotStream.Origin::group)
                .filter(name -> !name.equals(GroupId.DEFAULT))
                .map(name -> ", group " + name)
                .orElse("");
    }

    static String cluster(Snapshot snapshot) {
        return snapshot.metadata().configuration().clusterId().toString();
    }

    /** The timestamp of the snapshot's last entry; empty if no command had been logged yet. */
    private static Optional<String> time(Snapshot snapshot) {
        long millis = snapshot.metadata().timestamp();
        return millis == 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(millis).toString());
    }
}
