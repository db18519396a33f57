package io.raftkit.cli.backup;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/** One group in the directory of a host that does not run. The host's log is locked until this object is closed. */
final class StoppedReplica implements StoppedServer.Stores {
    private static final int UUID_CHARACTERS = 36;

    private final Path host;
    private final GroupId group;
    private final ThreadEventLoops loops = new ThreadEventLoops();
    private final SharedLog log;
    private final LogReport report;

    StoppedReplica(Path host, GroupId group) {
        Path directory = host.resolve("log");
        LogReport.Owner owner = LogInspection.owner(directory);
        this.host = host;
        this.group = group;
        this.log = MapDbSharedLog.open(directory);
        try {
            log.recover(new SharedLog.Context(
                    owner.group(), owner.node(), loops.open("disk"), DiskListener.NONE, new SecureRandom()));
            this.report = LogInspection.forEachBatch(directory, group, batch -> {});
            requireEntriesIn(directory, report);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Refuses a group whose entries are not in the host's log. */
    static void requireEntriesIn(Path directory, LogReport report) {
        if (StoredEntries.hasOwnLog(report)) {
            throw new BadInputException("group " + report.owner().group() + " has a log of its own, which is not in "
                    + directory + ": name that log's data directory with --data. This command cannot read custom"
                    + " stores");
        }
    }

    /** Whether this is the data directory of a host. */
    static boolean isHost(Path data) {
        Path log = data.resolve("log");
        return Files.exists(log.resolve("identity")) && LogInspection.isShared(log);
    }

    /** A group's snapshot directory on a host, which may be running. Avoids reading the log, which may be corrupt. */
    static Path snapshotsOf(Path host, GroupId group) throws IOException {
        if (!Files.isDirectory(host.resolve("groups"))) {
            throw new IOException(host + " is not the directory of a host: leave out --group");
        }
        List<Path> found = new ArrayList<>();
        String pattern = group + "-" + "?".repeat(UUID_CHARACTERS);
        try (DirectoryStream<Path> replicas = Files.newDirectoryStream(host.resolve("groups"), pattern)) {
            replicas.forEach(replica -> found.add(replica.resolve("snapshots")));
        }
        if (found.size() != 1) {
            throw new IOException(
                    found.isEmpty()
                            ? host + " has no files of group " + group
                            : host + " has several replicas of group " + group + ": name one with --data: " + found);
        }
        return found.getFirst();
    }

    private Path files() {
        return files(host, group, report.owner().incarnation());
    }

    /** The directory with the snapshots and the state of a replica. */
    static Path files(Path host, GroupId group, Incarnation incarnation) {
        return host.resolve("groups").resolve(group + "-" + incarnation);
    }

    @Override
    public LogReport report() {
        return report;
    }

    @Override
    public LogStore openLog() {
        return log.open(group);
    }

    @Override
    public Path snapshots() {
        return files().resolve("snapshots");
    }

    @Override
    public Path state() {
        return files().resolve("state");
    }

    /**
     * Moves the replica's snapshots and state to a {@code before-recovery-} directory. Deletes its log entries, because
     * they cannot be moved out of the log that the host's groups share. The recovered replica has every committed entry
     * among them.
     */
    @Override
    public Path setAside(String name) throws IOException {
        Path aside = host.resolve("before-recovery-" + group + "-" + name);
        log.remove(group);
        if (Files.exists(files())) {
            DurableFiles.rename(files(), aside);
        } else {
            DurableFiles.createDirectories(aside);
        }
        return aside;
    }

    @Override
    public void close() {
        try {
            loops.close();
        } finally {
            log.close();
        }
    }
}
