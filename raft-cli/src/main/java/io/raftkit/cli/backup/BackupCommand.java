package io.raftkit.cli.backup;

import io.raftkit.cli.cluster.Cluster;
import io.raftkit.cli.cluster.ClusterAccess;
import io.raftkit.cli.cluster.Deployment;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.LostHosts;
import io.raftkit.cli.terminal.NewPathConverter;
import io.raftkit.client.BackupSource;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Saves the state of a running cluster in a file. */
@Command(
        name = "backup",
        description = {
            "Saves every write that a running cluster has acknowledged before this command, and verifies the file.",
            "Prints the cluster, the last entry and its time. Needs an administrator token, if tokens are set."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit backup backup.raft --server localhost:8001",
            "  raftkit backup backup.raft --client n1=:7101,n2=:7102,n3=:7103",
            "  raftkit backup orders.raft --group orders-7",
            "  raftkit backup backups/monday --all-groups",
            "  raftkit backup backups/tuesday --all-groups --manifest backups/monday",
            "",
            "Exit codes: 0 if the file is complete, 1 if there is none or groups may be missing, 2 on wrong usage."
        })
public final class BackupCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            converter = NewPathConverter.class,
            description = "The new file; with --all-groups, a new or empty directory.")
    private Path file = Path.of("");

    @Mixin
    private Cluster cluster = new Cluster();

    @Mixin
    private LostHosts lost = new LostHosts();

    @Option(
            names = "--all-groups",
            description = "Save every group as NAME.raft. The groups are saved at different points in time.")
    private boolean isOfAllGroups;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "With --group, if several clusters have that name: save the one with a replica on this host.")
    private @Nullable NodeId host;

    @Override
    public Integer call() throws IOException {
        if (host != null && !cluster.hasGroup()) {
            throw cluster.wrongUsage("--host needs --group");
        }
        if (isOfAllGroups) {
            return GroupBackups.save(cluster, lost, file);
        }
        if (lost.hasManifest()) {
            throw cluster.wrongUsage("--manifest needs --all-groups");
        }
        SnapshotWork.requireNew(file);
        GroupId group = cluster.group().orElse(null);
        if (group != null) {
            try (HostsAccess hosts = cluster.hosts()) {
                if (host != null) {
                    SurveyedGroup chosen = new Deployment(hosts.survey()).on(host, group);
                    return save(
                            () -> GroupBackups.requireOf(chosen, hosts.backupOnlyOf(chosen)),
                            GroupBackups.differs(chosen));
                }
                if (hosts.standaloneNodes().isEmpty()) {
                    SurveyedGroup current = new Deployment(hosts.survey()).current(group);
                    return save(() -> GroupBackups.open(hosts, current), GroupBackups.differs(current));
                }
            }
        }
        try (ClusterAccess servers = cluster.connect()) {
            return save(servers::backup, differ(servers));
        }
    }

    /** Whether a server reports diverged replicas. False if no status is available, which must not prevent a backup. */
    private static boolean differ(ClusterAccess servers) {
        try {
            return servers.servers().values().stream().anyMatch(ServerView::reportsDifference);
        } catch (IOException e) {
            return false;
        }
    }

    private int save(BackupSource source, boolean replicasDiffer) throws IOException {
        try (SnapshotStream backup = open(source)) {
            Snapshot saved = SnapshotWork.withProgress(
                    backup.snapshot(), progress -> SnapshotArchive.save(backup, file, progress));
            String outcome = replicasDiffer
                    ? " is saved, but its data may be wrong, because the replicas differ (see 'raftkit status'): "
                    : " is verified: ";
            String done = file + outcome + SnapshotWork.describe(saved) + SnapshotWork.group(file);
            SnapshotWork.print(cluster.out(), cluster.isJson(), saved, List.of(done));
        }
        return 0;
    }

    private static SnapshotStream open(BackupSource source) throws IOException {
        ProgressBar bar = ProgressBar.onTerminal(0);
        bar.show("waiting until the server has written a snapshot");
        try {
            return source.open();
        } finally {
            bar.clear();
        }
    }
}
