package io.raftkit.cli.inspect;

import io.raftkit.cli.terminal.Output;
import io.raftkit.model.GroupId;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.StoredBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a log and the form of the output. */
final class LogOptions {
    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data directory of a server, or the directory of a log.")
    private Path data = Path.of("");

    @Option(names = "--group", paramLabel = "NAME", description = "In the log of a host of groups: only this group.")
    private @Nullable GroupId group;

    @Option(names = "--json", description = "Print JSON for scripts, one object a line.")
    private boolean isJson;

    boolean isJson() {
        return isJson;
    }

    /** Whether the options select the log of a host, and none of its groups. */
    boolean isWholeHost() throws IOException {
        return group == null && LogInspection.isShared(log());
    }

    /** Reads the selected log, or the selected group of a host's log. */
    LogReport forEachBatch(Consumer<StoredBatch> visitor) throws IOException {
        if (isWholeHost()) {
            throw new IOException(log() + " is the log of a host of groups: name one with --group");
        }
        return group == null
                ? LogInspection.forEachBatch(log(), visitor)
                : LogInspection.forEachBatch(log(), group, visitor);
    }

    /** Prints a report in the selected form, and returns the exit code. */
    int print(LogReport report, Output out) {
        return print(report, new StoredStates(), out);
    }

    int print(LogReport report, StoredStates beside, Output out) {
        if (isJson) {
            out.println(beside.addTo(ReportJson.of(report)));
        } else {
            ReportText.print(report, beside, out);
        }
        return report.isSound() && beside.isSound() ? 0 : 1;
    }

    /**
     * Verifies the snapshots and states on disk that belong to these logs. If {@code --data} is the log's own
     * directory, only lists them as not verified.
     */
    StoredStates verifyBeside(Collection<LogReport> logs) throws IOException {
        StoredStates beside = new StoredStates();
        beside.listSetAside(log());
        if (!log().equals(data)) {
            if (LogInspection.isShared(log())) {
                beside.verifyGroups(data, logs);
            } else {
                beside.verifyNode(data, logs.iterator().next());
            }
            if (isWholeHost()) {
                beside.skipOtherGroups(data);
            }
        } else {
            for (String name : List.of("snapshots", "state", "groups")) {
                beside.skip(
                        data.toAbsolutePath().normalize().resolveSibling(name), "is outside the directory of --data");
            }
        }
        return beside;
    }

    /** The directory of the log. */
    Path log() throws IOException {
        return logIn(data);
    }

    /** The directory of the log that the value of {@code --data} names. */
    static Path logIn(Path data) throws IOException {
        ServerDirectory.refuseCustomStores(data);
        Path ofServer = data.resolve("log");
        return Files.isDirectory(ofServer) ? ofServer : data;
    }
}
