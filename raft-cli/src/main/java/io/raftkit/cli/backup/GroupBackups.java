package io.raftkit.cli.backup;

import io.raftkit.cli.cluster.Cluster;
import io.raftkit.cli.cluster.Deployment;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.LostHosts;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.error.RaftException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.BackupDirectory;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Saves all groups of running hosts in a directory. A group that fails does not stop the others. */
final class GroupBackups {
    private static final int GROUPS_PER_LINE = 100;
    private static final int MAX_REASONS = 5;

    private GroupBackups() {}

    /** Saves each group and returns exit code 0. Throws if any group was not saved, or may have been missed. */
    static int save(Cluster cluster, LostHosts lost, Path directory) throws IOException {
        if (cluster.hasGroup()) {
            throw new IOException("name either --group or --all-groups");
        }
        requireEmpty(directory);
        try (HostsAccess hosts = cluster.hosts()) {
            Deployment deployment = new Deployment(hosts.survey());
            int vanished = lost.vanished(deployment.survey()).size();
            BackupDirectory backups = new BackupDirectory(directory);
            backups.begin();
            List<GroupId> names = deployment.groupNames();
            int total = names.size();
            List<String> failures = new ArrayList<>();
            List<GroupId> differing = new ArrayList<>();
            long bytes = 0;
            int tried = 0;
            for (GroupId name : names) {
                Path file = backups.file(name);
                try (SnapshotStream backup = open(hosts, deployment.current(name))) {
                    bytes += SnapshotWork.withProgress(
                                    backup.snapshot(), progress -> SnapshotArchive.save(backup, file, progress))
                            .sizeBytes();
                    if (differs(deployment.current(name))) {
                        differing.add(name);
                    }
                } catch (IOException | RaftException e) {
                    failures.add(name + ": " + ErrorText.of(e));
                }
                if (++tried % GROUPS_PER_LINE == 0 && tried < total) {
                    cluster.progress((tried - failures.size()) + " of " + total + " groups are saved");
                }
            }
            String saved = (total - failures.size()) + " of " + (total + vanished) + " groups are saved "
                    + (differing.isEmpty() ? "and verified " : "") + "in " + directory;
            if (!failures.isEmpty()) {
                throw new IOException("only " + saved + ". Not saved: "
                        + String.join("; ", failures.subList(0, Math.min(failures.size(), MAX_REASONS)))
                        + (failures.size() > MAX_REASONS ? "; and more" : ""));
            }
            if (vanished == 0) {
                Set<NodeId> silent = new TreeSet<>(deployment.survey().silent().keySet());
                silent.removeAll(lost.ids());
                backups.finish(names, silent);
            }
            String caveat = differing.isEmpty()
                    ? ""
                    : ". The data of " + differing
                            + " may be wrong, because their replicas differ: see 'raftkit status'";
            Optional<String> doubt = lost.doubt(deployment.survey());
            if (doubt.isPresent()) {
                throw new IOException((vanished > 0 ? saved : total + " groups are saved in " + directory) + ", but "
                        + doubt.get() + caveat + (vanished > 0 ? "" : ". Another backup needs a new directory"));
            }
            cluster.done(saved + ", " + bytes + " bytes of state" + caveat
                    + deployment.note().map(note -> ". " + note).orElse(""));
        }
        return 0;
    }

    static boolean differs(SurveyedGroup group) {
        return group.replicas().values().stream().anyMatch(ReplicaFacts::reportsDifference);
    }

    static SnapshotStream open(HostsAccess hosts, SurveyedGroup group) throws IOException {
        return requireOf(group, hosts.backup(group.name(), group.hosts()));
    }

    /** Verifies that the backup comes from the expected cluster, because the request carries only the group name. */
    static SnapshotStream requireOf(SurveyedGroup group, SnapshotStream backup) throws IOException {
        ClusterId sender = backup.snapshot().metadata().configuration().clusterId();
        if (!group.cluster().equals(ClusterId.NONE) && !sender.equals(group.cluster())) {
            backup.close();
            throw new IOException("the backup came from cluster " + sender + " instead of " + group.cluster()
                    + ", and was not saved: see 'raftkit status'");
        }
        return backup;
    }

    /** Requires a new or empty directory: files of an earlier backup would be mistaken for part of this one. */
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
