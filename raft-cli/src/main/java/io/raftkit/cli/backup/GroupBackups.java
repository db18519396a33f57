package io.raftkit.cli.backup;

import io.raftkit.cli.cluster.Cluster;
import io.raftkit.cli.cluster.Deployment;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.LostHosts;
import io.raftkit.deployment.SurveyedGroup;
import io.raftkit.error.RaftException;
import io.raftkit.server.setup.BackupDirectory;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Saves all groups of running hosts in a directory. A group that fails does not stop the others. */
final class GroupBackups {
    private static final int GROUPS_PER_LINE = 100;
    private static final int MAX_REASONS = 5;

    private GroupBackups() {}

    /** Returns the exit code, or fails with the groups that were not saved. */
    static int save(Cluster cluster, LostHosts lost, Path directory) throws IOException {
        if (cluster.hasGroup()) {
            throw new IOException("name either --group or --all-groups");
        }
        requireEmpty(directory);
        try (HostsAccess hosts = cluster.hosts()) {
            Deployment deployment = new Deployment(hosts.survey());
            BackupDirectory backups = new BackupDirectory(directory);
            backups.begin();
            int total = deployment.groups().size();
            List<String> failures = new ArrayList<>();
            long bytes = 0;
            int tried = 0;
            for (SurveyedGroup group : deployment.groups()) {
                Path file = backups.file(group.name());
                try (SnapshotStream backup = hosts.backup(
                        group.name(), deployment.group(group.name()).hosts())) {
                    bytes += SnapshotWork.withProgress(
                                    backup.snapshot(), progress -> SnapshotArchive.save(backup, file, progress))
                            .sizeBytes();
                } catch (IOException | RaftException e) {
                    failures.add(group.name() + ": " + ErrorText.of(e));
                }
                if (++tried % GROUPS_PER_LINE == 0 && tried < total) {
                    cluster.progress((tried - failures.size()) + " of " + total + " groups are saved");
                }
            }
            String saved =
                    (total - failures.size()) + " of " + total + " groups are saved and verified in " + directory;
            if (!failures.isEmpty()) {
                throw new IOException("only " + saved + ". Not saved: "
                        + String.join("; ", failures.subList(0, Math.min(failures.size(), MAX_REASONS)))
                        + (failures.size() > MAX_REASONS ? "; and more" : ""));
            }
            lost.requireComplete(deployment.survey(), total + " groups are saved in " + directory);
            backups.finish(deployment.groups().stream().map(SurveyedGroup::name).toList());
            cluster.done(saved + ", " + bytes + " bytes of state"
                    + deployment.note().map(note -> ". " + note).orElse(""));
        }
        return 0;
    }

    /** Files of an earlier backup would pass for part of this one. */
    private static void requireEmpty(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.allMatch(new BackupDirectory(directory).manifest()::equals)) {
                    return;
                }
            }
        }
        if (Files.exists(directory)) {
            throw new IOException(directory + " exists, and is no empty directory: name a new one");
        }
    }
}
