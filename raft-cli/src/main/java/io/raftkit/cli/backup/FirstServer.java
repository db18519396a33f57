package io.raftkit.cli.backup;

import io.raftkit.cli.terminal.NewPathConverter;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.recovery.Restore;
import io.raftkit.server.Backups;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that describe an initial member of a restored cluster. */
final class FirstServer {
    @Option(names = "--id", required = true, paramLabel = "ID", description = "The id of the server.")
    private @Nullable NodeId id;

    @Option(
            names = "--addr",
            paramLabel = "HOST:PORT",
            description = "The server's Raft address, if it is the only initial member.")
    private @Nullable String address;

    @Option(
            names = "--members",
            split = ",",
            paramLabel = "ID=HOST:PORT",
            description = "All initial members, instead of --addr. Restore the same file with this list on each.")
    private List<String> members = List.of();

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            converter = NewPathConverter.class,
            description = "The new data directory.")
    private Path data = Path.of("");

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The server's setting 'group'. Default: as in the backup.")
    private @Nullable GroupId group;

    @Option(names = "--copy", description = "For a drill: the new cluster never stops the live one.")
    private boolean isCopy;

    @Mixin
    private SnapshotWork work = new SnapshotWork();

    /** Restores a backup, and returns the exit code. */
    int restore(Path file) throws IOException {
        List<Endpoint> all = firstMembers();
        Endpoint self = among(GroupId.DEFAULT, all).self(); // checks the options before anything is written
        Snapshot backup;
        GroupId name;
        try {
            backup = SnapshotArchive.describe(file);
            name = group == null ? Backups.groupOf(file) : group;
        } catch (IOException e) {
            ServerDirectory.markFailedRestore(data, among(Objects.requireNonNullElse(group, GroupId.DEFAULT), all));
            throw e;
        }
        Snapshot first = SnapshotWork.withProgress(
                backup,
                progress -> Backups.restore(file, data, among(name, all), (done, total) -> progress.accept(done)));
        return work.done(
                first,
                "node " + id + " at " + self.address() + " begins after entry " + first.lastIncluded() + " with "
                        + first.sizeBytes() + " bytes of state, in " + data.toAbsolutePath(),
                List.of(
                        "The backup holds the " + SnapshotWork.describe(backup) + SnapshotWork.group(file) + "."
                                + (name.equals(GroupId.DEFAULT)
                                        ? ""
                                        : " The servers need the setting group=" + name + "."),
                        all.size() > 1
                                ? "Restore the same file with the same --members on each of " + all
                                        + ", and start them. The new cluster begins when all of them run."
                                : "Start node " + id + ", the only member of the new cluster "
                                        + SnapshotWork.cluster(first)
                                        + ". Start all others with empty directories, and let them join " + self
                                        + "."));
    }

    private List<Endpoint> firstMembers() {
        if ((address == null) == members.isEmpty()) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(), "name either --addr or --members");
        }
        if (address != null) {
            return List.of(new Endpoint(Objects.requireNonNull(id), reachable(address)));
        }
        try {
            return members.stream()
                    .map(Endpoint::parse)
                    .map(member -> new Endpoint(member.id(), reachable("--members", member.address())))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new BadInputException("--members: " + e.getMessage(), e);
        }
    }

    private Restore among(GroupId name, List<Endpoint> all) {
        try {
            Restore restore = Restore.among(name, Objects.requireNonNull(id), all);
            return isCopy ? restore.asCopy() : restore;
        } catch (IllegalArgumentException e) {
            throw new BadInputException("--members: " + e.getMessage(), e);
        }
    }

    /** Validates {@code --addr}, and normalizes it to the form that a configuration stores. */
    static String reachable(String address) {
        return reachable("--addr", address);
    }

    private static String reachable(String option, String address) {
        HostPort parsed;
        try {
            parsed = HostPort.parse(address);
        } catch (IllegalArgumentException e) {
            throw new BadInputException(option + " " + address + ": " + e.getMessage(), e);
        }
        if (!parsed.isReachable()) {
            throw new BadInputException(
                    option + " " + address + ": name a host and port to which other nodes can connect");
        }
        return parsed.host().isEmpty() ? "127.0.0.1:" + parsed.port() : parsed.toString();
    }
}
