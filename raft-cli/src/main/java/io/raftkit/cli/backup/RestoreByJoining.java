package io.raftkit.cli.backup;

import io.raftkit.cli.cluster.Deployment;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.Joining;
import io.raftkit.cli.cluster.ServerOptions;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.snapshot.SnapshotArchive;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The restore of groups while a host runs a release before 0.4.0, which knows neither steps nor origins. */
final class RestoreByJoining {
    /** So many groups may wait for their joining members, while the next ones are sent. */
    private static final int GROUPS_AT_A_TIME = 50;

    private final ServerOptions servers;
    private final List<NodeId> members;
    private final boolean isOnlyMissing;

    private record Plan(GroupId group, Path file, List<NodeId> members) {}

    RestoreByJoining(ServerOptions servers, List<NodeId> members, boolean isOnlyMissing) {
        this.servers = servers;
        this.members = members;
        this.isOnlyMissing = isOnlyMissing;
    }

    void run(HostsAccess hosts, Map<GroupId, Path> files) throws IOException, InterruptedException {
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
    }

    /** Checks all files, names and hosts before anything is changed. Adds doubtful groups to a list. */
    private List<Plan> plans(Map<GroupId, Path> files, Deployment deployment, List<String> incomplete)
            throws IOException {
        List<Plan> plans = new ArrayList<>();
        for (Map.Entry<GroupId, Path> each : files.entrySet()) {
            GroupId name = each.getKey();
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
        RestoreGroupsCommand.upload(hosts, plan.file(), plan.group(), first);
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
