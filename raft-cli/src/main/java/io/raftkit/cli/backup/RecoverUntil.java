package io.raftkit.cli.backup;

import io.raftkit.cli.terminal.NewPathConverter;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.recovery.Rewind;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code recover --until}: starts a new cluster in a new directory, without the last entries of a log. */
final class RecoverUntil {
    @Option(
            names = "--until",
            required = true,
            paramLabel = "INDEX|TIME",
            description = "The last entry to keep, by its index or a time such as 2026-03-01T09:30:00Z.")
    private String until = "";

    @Option(
            names = "--into",
            paramLabel = "DIR",
            converter = NewPathConverter.class,
            description = "With --until and --yes: the new data directory.")
    private @Nullable Path into;

    @Option(
            names = "--from",
            paramLabel = "FILE",
            description = "With --until: a backup to start from, if no snapshot of the server is old enough.")
    private @Nullable Path backup;

    /** The options of {@code recover} that also apply with {@code --until}. */
    record Source(
            Path data,
            @Nullable GroupId group,
            @Nullable Path state,
            @Nullable String address,
            FormerCluster former) {}

    private record Plan(
            StoredEntries entries, RewindPoint cut, History.@Nullable Start start, Endpoint self, boolean isCopy) {}

    /** Prints which entries are kept and which are discarded. If confirmed, writes the new cluster. */
    void run(Source source, boolean isConfirmed, Consumer<String> out, ObjectNode json) throws IOException {
        Path target = into;
        if (isConfirmed && target == null) {
            throw new BadInputException("--until leaves " + source.data()
                    + " unchanged, and writes the recovered data elsewhere: name a" + " new directory with --into");
        }
        List<String> lines = new ArrayList<>();
        Consumer<String> recorded = out.andThen(lines::add);
        Closeable lock = lock(source.data());
        try (lock) {
            Plan plan = plan(source, recorded, json);
            if (!isConfirmed || target == null) {
                out.accept("Nothing was changed. To write the new cluster, add " + (target == null ? "--into DIR " : "")
                        + "--yes.");
                return;
            }
            if (!StoppedReplica.isHost(source.data())) { // a group is replaced by a restore, while its hosts run
                plan.cut()
                        .configuration()
                        .or(() -> Optional.ofNullable(plan.start())
                                .map(from -> from.position().configuration()))
                        .ifPresent(members ->
                                source.former().requireGone(members, plan.self().id()));
            }
            ClusterId cluster = write(plan, source.data(), target).clusterId();
            json.put("recovered", true).put("cluster", cluster.toString());
            recorded.accept("Node " + plan.self() + " is the only member of the new cluster " + cluster + ", in "
                    + target + ". " + source.data() + " is unchanged.");
            RecoverCommand.write(target.resolve(RecoverCommand.RECORD), lines.toArray(String[]::new));
            out.accept(nextSteps(source, plan, target));
        }
    }

    private static String nextSteps(Source source, Plan plan, Path target) {
        if (source.former().isCopy()) {
            return "Start this node with the new directory, and with no state from elsewhere. It stops no server of"
                    + " the former cluster.";
        }
        return StoppedReplica.isHost(target)
                ? "That directory has only group " + source.group()
                        + ". Start a host on it, apart from the others,"
                        + " and save the group with 'raftkit backup'. Then replace the group on your hosts with"
                        + " 'raftkit group remove' and 'raftkit group restore'."
                : "Stop the old cluster. Start this node with the new directory, and with no state from elsewhere."
                        + " Start all others with empty directories, and let them join " + plan.self()
                        + ".";
    }

    /**
     * Locks the log so that the server cannot start. Skipped if the lock file is missing or read-only, as in a copy.
     */
    private static Closeable lock(Path data) throws IOException {
        Path file = data.resolve("log").resolve("raft.lock");
        return Files.isWritable(file) ? DirectoryLock.take(file) : () -> {};
    }

    private Plan plan(Source source, Consumer<String> out, ObjectNode json) throws IOException {
        RewindPoint cut = new RewindPoint(until);
        History history = new History(source.data(), source.group(), source.state(), out);
        if (into != null && history.contains(into)) {
            throw new BadInputException(
                    "--into " + into + " is inside a directory that the recovery reads: name another directory");
        }
        history.entries().forEach(cut::add);
        LogReport log = history.entries().report();
        Optional<History.Start> start = history.startFor(cut, backup);
        String last = RewindPoint.describe(log.shape().last(), cut.lastTimestamp());
        LogEntry firstLost = cut.firstLost()
                .orElseThrow(() -> new BadInputException(
                        "--until " + until + " gives up nothing, because the log in " + source.data() + " ends with "
                                + last + ": name an earlier entry, or another member's directory"));
        String kept = cut.lastKept()
                .map(entry -> RewindPoint.describe(entry.id(), entry.timestamp()))
                .orElse("entry " + log.shape().base());
        out.accept("Keeps all up to " + kept + ", from "
                + start.map(from -> from.path() + " and ").orElse("") + "the log in " + source.data() + ".");
        out.accept("Gives up " + RewindPoint.describe(firstLost.id(), firstLost.timestamp()) + " to " + last
                + " (commands and requests of sessions: " + cut.lostRequests()
                + "), and all that only other members have.");
        json.put("keptIndex", firstLost.index() - 1)
                .put("lastIndex", log.shape().last().index());
        NodeId node = log.owner().node();
        String address = Optional.ofNullable(source.address())
                .or(() -> cut.configuration()
                        .or(() -> start.map(from -> from.position().configuration()))
                        .flatMap(latest -> latest.member(node))
                        .map(Member::address))
                .orElseThrow(
                        () -> new BadInputException("node " + node + " is not a member: name its address with --addr"));
        return new Plan(
                history.entries(),
                cut,
                start.orElse(null),
                new Endpoint(node, FirstServer.reachable(address)),
                source.former().isCopy());
    }

    private static Configuration write(Plan plan, Path source, Path target) throws IOException {
        try (ServerDirectory directory = openNew(target)) {
            Configuration alone;
            if (StoppedReplica.isHost(source)) {
                alone = writeReplica(
                        plan, LogInspection.owner(source.resolve("log")).group(), directory);
                directory.importedByHost(plan.self().id());
            } else {
                alone = writeStores(plan, MapDbLogStore.open(directory.log()), target);
                directory.importedBy(plan.self().id());
            }
            return alone;
        }
    }

    private static ServerDirectory openNew(Path target) {
        try {
            return ServerDirectory.openForImport(target);
        } catch (BadInputException e) {
            throw new BadInputException(String.valueOf(e.getMessage()).replaceAll("--data|--directory", "--into"), e);
        }
    }

    private static Configuration writeReplica(Plan plan, GroupId deployment, ServerDirectory host) throws IOException {
        GroupId group = plan.entries().report().owner().group();
        try (SharedLog log = MapDbSharedLog.open(host.log());
                ThreadEventLoops loops = new ThreadEventLoops()) {
            log.recover(new SharedLog.Context(
                    deployment, plan.self().id(), loops.open("disk"), DiskListener.NONE, new SecureRandom()));
            Path files = StoppedReplica.files(host.path(), group, log.create(group));
            return writeStores(plan, log.open(group), files);
        }
    }

    private static Configuration writeStores(Plan plan, LogStore log, Path files) throws IOException {
        LogReport former = plan.entries().report();
        History.Start start = plan.start();
        try (Rewind rewind = Rewind.into(
                former.owner().group(), plan.self(), log, FileSnapshotStore.open(files.resolve("snapshots")))) {
            if (start != null && Files.isDirectory(start.path())) {
                History.copy(start.path(), files.resolve("state"));
                rewind.after(start.position());
            } else if (start != null) {
                try (SnapshotStream snapshot = new SnapshotStream(
                        SnapshotArchive.describe(start.path()), SnapshotArchive.open(start.path()))) {
                    rewind.from(snapshot);
                }
            }
            long after = start == null ? 0 : start.index();
            plan.entries().forEach(entry -> {
                if (entry.index() > after && plan.cut().keeps(entry.index(), entry.timestamp())) {
                    rewind.append(entry);
                }
            });
            long term = former.shape().hardState().term();
            long time = plan.cut().lastTimestamp();
            return plan.isCopy() ? rewind.beginCopy(term, time) : rewind.beginNewCluster(term, time);
        }
    }
}
