package io.raftkit.cli.backup;

import io.raftkit.cli.cluster.Deployment;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.JobOptions;
import io.raftkit.cli.cluster.ServerOptions;
import io.raftkit.client.jobs.JoinGroups;
import io.raftkit.client.jobs.RestoreGroups;
import io.raftkit.client.jobs.Survey;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Restores groups if some host is older than 0.4.0, and so can neither run the steps of a {@code Job} nor tell from
 * which backup a group came. Uploads each backup to one member, which the other members then join.
 */
final class RestoreByJoining {
    /** The batch size: after uploading this many groups, the command waits until their members have joined. */
    private static final int GROUPS_AT_A_TIME = 50;

    private final ServerOptions servers;
    private final RestoreGroups goal;

    private record Plan(GroupId group, Path file, List<NodeId> members) {}

    RestoreByJoining(ServerOptions servers, RestoreGroups goal) {
        this.servers = servers;
        this.goal = goal;
    }

    void run(HostsAccess hosts, Map<GroupId, Path> files) throws IOException {
        List<String> incomplete = new ArrayList<>();
        Survey survey = hosts.survey();
        goal.check(survey);
        List<Plan> plans = plans(files, new Deployment(survey), incomplete);
        for (int done = 0; done < plans.size(); done += GROUPS_AT_A_TIME) {
            if (done > 0) {
                servers.progress(done + " of " + plans.size() + " groups are restored");
            }
            List<Plan> some = plans.subList(done, Math.min(plans.size(), done + GROUPS_AT_A_TIME));
            Map<GroupId, List<NodeId>> joining = new TreeMap<>();
            for (Plan plan : some) {
                restore(hosts, plan);
                joining.put(plan.group(), plan.members());
            }
            JobOptions.finish(servers, hosts, new JoinGroups(joining, Set.of()));
        }
        if (!incomplete.isEmpty()) {
            throw new IOException(plans.size() + " groups are restored, but " + incomplete.size()
                    + " that existed may be left over from an interrupted restore. The first: " + incomplete.get(0));
        }
    }

    /**
     * Checks all files, names and hosts before anything is changed. For each existing group that looks partly restored,
     * adds a message to {@code incomplete}.
     */
    private List<Plan> plans(Map<GroupId, Path> files, Deployment deployment, List<String> incomplete)
            throws IOException {
        List<Plan> plans = new ArrayList<>();
        for (Map.Entry<GroupId, Path> each : files.entrySet()) {
            GroupId name = each.getKey();
            List<NodeId> hosts = goal.givenHosts(name, deployment.survey());
            Optional<SurveyedGroup> existing = deployment.find(name);
            if (existing.isPresent()) {
                if (!goal.isOnlyMissing()) { // old hosts cannot prove that the group came from this backup
                    throw RestoreGroups.exists(name);
                }
                incompleteness(existing.get(), hosts.isEmpty() ? goal.formerVoters(name) : hosts)
                        .ifPresent(incomplete::add);
            } else if (hosts.isEmpty()) {
                throw new IOException("nothing was changed, because group " + name + " needs other hosts than those in"
                        + " its backup: name --members among " + Deployment.names(deployment.answering())
                        + ", or name the client ports of all hosts with --client");
            } else {
                plans.add(new Plan(name, each.getValue(), hosts));
            }
        }
        return plans;
    }

    /**
     * Describes what an existing group lacks, if an interrupted restore may have left it without data or with too few
     * members; otherwise empty.
     */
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
                                + ErrorText.of(e) + ". Continue with 'raftkit group join'",
                        e);
            }
        }
    }
}
