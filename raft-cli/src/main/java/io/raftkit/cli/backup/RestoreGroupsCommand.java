package io.raftkit.cli.backup;

import io.raftkit.cli.cluster.Deployment;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.Joining;
import io.raftkit.cli.cluster.ServerOptions;
import io.raftkit.deployment.SurveyedGroup;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates groups on running hosts from their backups. */
@Command(
        name = "restore",
        description = {
            "Creates a group on running hosts from a backup, or all groups from a directory of 'backup --all-groups'.",
            "The first member receives the file, and the others join it. Each group begins a new cluster.",
            "Remove a group of the same name first."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit group restore orders.raft --group orders-7 --members n1,n2,n3",
            "  raftkit group restore backups/monday",
            "",
            "Exit codes: 0 if all members vote, 1 if not, 2 on wrong usage."
        })
public final class RestoreGroupsCommand implements Callable<Integer> {
    /** So many groups may wait for their joining members, while the next ones are sent. */
    private static final int GROUPS_AT_A_TIME = 50;

    @Parameters(paramLabel = "FILE|DIR", description = "A backup, or a directory with a file NAME.raft for each group.")
    private Path source = Path.of("");

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The group for a file, if not the one that it names; in a directory, only this one.")
    private @Nullable GroupId group;

    @Option(
            names = "--members",
            split = ",",
            paramLabel = "HOST",
            description = "The ids of its hosts. Default: the voters in the backup.")
    private List<NodeId> members = List.of();

    @Option(names = "--missing", description = "Leave out groups that exist, for instance after an interruption.")
    private boolean isOnlyMissing;

    @Mixin
    private ServerOptions servers = new ServerOptions();

    private record Plan(GroupId group, Path file, List<NodeId> members) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<GroupId, Path> files = files();
        try (HostsAccess hosts = servers.hosts()) {
            List<String> incomplete = new ArrayList<>();
            List<Plan> plans = plans(files, new Deployment(hosts.survey()), incomplete);
            for (int done = 0; done < plans.size(); done += GROUPS_AT_A_TIME) {
                if (done > 0) {
                    servers.progress(done + " of " + plans.size() + " groups are restored");
                }
                List<Plan> some = plans.subList(done, Math.min(plans.size(), done + GROUPS_AT_A_TIME));
                for (Plan plan : some) {
                    restore(hosts, plan);
                }
                for (Plan plan : some) {
                    Joining.await(hosts, plan.group(), plan.members().get(0), plan.members(), servers::progress);
                }
            }
            if (!incomplete.isEmpty()) {
                throw new IOException(plans.size() + " groups are restored, but " + incomplete.size()
                        + " that existed may be left of an interrupted restore. The first: " + incomplete.get(0));
            }
            int existing = files.size() - plans.size();
            servers.done((plans.size() == 1
                            ? "group " + plans.get(0).group() + " is restored on "
                                    + Deployment.names(plans.get(0).members())
                            : plans.size() + " groups are restored")
                    + (existing == 0 ? "" : "; " + existing + " existed, and are unchanged"));
        }
        return 0;
    }

    private Map<GroupId, Path> files() throws IOException {
        if (group != null) {
            return Map.of(group, Files.isDirectory(source) ? source.resolve(group + GroupBackups.SUFFIX) : source);
        }
        if (!Files.isDirectory(source)) {
            Optional<SnapshotStream.Origin> origin =
                    Files.exists(source) ? SnapshotArchive.origin(source) : Optional.empty();
            GroupId named = origin.map(SnapshotStream.Origin::group)
                    .filter(name -> !name.equals(GroupId.DEFAULT))
                    .orElseThrow(() ->
                            new IOException(source + " is no directory: for one file, name its group with --group"));
            return Map.of(named, source);
        }
        Map<GroupId, Path> files = new TreeMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(source, "*" + GroupBackups.SUFFIX)) {
            for (Path file : all) {
                String name = String.valueOf(file.getFileName());
                try {
                    files.put(GroupId.of(name.substring(0, name.length() - GroupBackups.SUFFIX.length())), file);
                } catch (IllegalArgumentException e) {
                    throw new IOException(file + " is not named after a group: " + e.getMessage(), e);
                }
            }
        }
        if (files.isEmpty()) {
            throw new IOException("there is no file NAME" + GroupBackups.SUFFIX + " in " + source);
        }
        return files;
    }

    /** Checks all files, names and hosts before anything is changed. Adds doubtful groups to a list. */
    private List<Plan> plans(Map<GroupId, Path> files, Deployment deployment, List<String> incomplete)
            throws IOException {
        List<Plan> plans = new ArrayList<>();
        for (Map.Entry<GroupId, Path> each : files.entrySet()) {
            GroupId name = each.getKey();
            SnapshotArchive.origin(each.getValue())
                    .filter(origin -> group == null && !origin.group().equals(name))
                    .ifPresent(origin -> servers.progress(each.getValue() + " is a backup of group " + origin.group()
                            + ", and is restored as " + name));
            Set<NodeId> voters = SnapshotArchive.describe(each.getValue())
                    .metadata()
                    .configuration()
                    .voters();
            List<NodeId> hosts = (members.isEmpty()
                            ? voters.stream().sorted()
                            : members.stream().distinct())
                    .toList();
            List<NodeId> absent = new ArrayList<>(hosts);
            absent.removeAll(deployment.answering());
            if (deployment.find(name).isPresent()) {
                if (!isOnlyMissing) {
                    throw new IOException("nothing was changed, because group " + name + " exists: remove it, restore"
                            + " it under another name, or leave it out with --missing");
                }
                incompleteness(deployment.find(name).orElseThrow(), hosts).ifPresent(incomplete::add);
            } else if (absent.isEmpty()) {
                plans.add(new Plan(name, each.getValue(), hosts));
            } else {
                throw new IOException("nothing was changed, because " + Deployment.names(absent) + " cannot be asked to"
                        + " restore group " + name + ": name --members among "
                        + Deployment.names(deployment.answering())
                        + ", or name the client ports of all hosts with --client");
            }
        }
        return plans;
    }

    /** An interruption may leave a group without data or with too few members, which must not pass as restored. */
    private static Optional<String> incompleteness(SurveyedGroup group, List<NodeId> planned) {
        if (group.members().isEmpty()) {
            return Optional.of("group " + group.name() + " is empty or does not run: remove it, or start it");
        }
        List<NodeId> absent = new ArrayList<>(planned);
        absent.removeAll(group.members());
        absent.removeAll(group.replicas().keySet());
        return absent.isEmpty() || !planned.containsAll(group.members())
                ? Optional.empty()
                : Optional.of("group " + group.name() + " exists without " + Deployment.names(absent)
                        + ": add each with 'raftkit group join'");
    }

    private static void restore(HostsAccess hosts, Plan plan) throws IOException {
        NodeId first = plan.members().get(0);
        ProgressBar bar = ProgressBar.onTerminal(Files.size(plan.file()));
        try {
            hosts.restore(plan.file(), plan.group(), first, bar::update);
        } finally {
            bar.clear();
        }
        for (NodeId other : plan.members().subList(1, plan.members().size())) {
            try {
                hosts.join(plan.group(), other, List.of(first));
            } catch (IOException e) {
                throw new IOException(
                        "group " + plan.group() + " is restored on " + first + ", but " + other + " has not joined it: "
                                + ErrorText.of(e) + ". Go on with 'raftkit group join'",
                        e);
            }
        }
    }
}
