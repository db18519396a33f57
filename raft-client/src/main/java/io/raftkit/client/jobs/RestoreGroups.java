package io.raftkit.client.jobs;

import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.Lineage;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Goal: each backup becomes a group: one host receives it, and the others are added. A group counts as restored only if
 * its cluster id was derived from this backup.
 *
 * @param members the hosts of every group; if there are none, {@code replicas} decides
 * @param replicas 0 for the voters in each backup, or as many other hosts if one of those is unreachable or drained;
 *     see {@link #intended} for a backup with one voter
 * @param isOnlyMissing whether to skip a backup whose name an unrelated group has, instead of failing the job
 * @param upload creates a group on a host from its backup; must not block
 */
public record RestoreGroups(
        SortedMap<GroupId, Snapshot> backups,
        List<NodeId> members,
        int replicas,
        boolean isOnlyMissing,
        Set<NodeId> lost,
        BiFunction<GroupId, NodeId, CompletableFuture<Void>> upload)
        implements Goal {
    /** The placeholder member in a backup that {@code Backups.create} has written. */
    private static final Endpoint IMPORT = new Endpoint(NodeId.of("import"), "import");

    private static final int VOTERS_OF_AN_IMPORT = 3;

    public RestoreGroups {
        if (replicas < 0) {
            throw new IllegalArgumentException("a group cannot have " + replicas + " replicas");
        }
    }

    /** A copy of this goal with which the job proceeds even if the given hosts do not answer. */
    public RestoreGroups without(Set<NodeId> silent) {
        return new RestoreGroups(backups, members, replicas, isOnlyMissing, silent, upload);
    }

    /** Whether the planner chooses the hosts of a group that does not exist yet. */
    public boolean choosesHosts(Survey survey) {
        return absent(survey).stream().anyMatch(name -> givenHosts(name, survey).isEmpty());
    }

    /** The groups that have a backup, but exist on no host. */
    public List<GroupId> absent(Survey survey) {
        Set<GroupId> existing = SameNameClusters.in(survey).keySet();
        return backups.keySet().stream()
                .filter(name -> !existing.contains(name))
                .toList();
    }

    /** The names that are already used by a group that was not restored from the corresponding backup. */
    public List<GroupId> taken(Survey survey) {
        return SameNameClusters.in(survey).values().stream()
                .filter(named -> backups.containsKey(named.name()) && isTaken(named))
                .map(SameNameClusters::name)
                .toList();
    }

    /** A single stopped replica does not make a name taken, because it may be a restore in progress. */
    private boolean isTaken(SameNameClusters named) {
        return named.current().isEmpty()
                ? !named.all().isEmpty() && named.stopped().size() != 1
                : named.current().stream().noneMatch(this::isRestored);
    }

    private boolean isRestored(SurveyedGroup group) {
        return Lineage.isRestoredFrom(group.cluster(), backup(group.name()));
    }

    @Override
    public void check(Survey survey) {
        List<GroupId> taken = taken(survey);
        if (!taken.isEmpty() && !isOnlyMissing) {
            throw exists(taken.getFirst());
        }
        long usable = survey.hosts().values().stream()
                .filter(host -> !host.isDrained())
                .count();
        for (GroupId name : absent(survey)) {
            members.forEach(host -> HostPreconditions.answering(survey, host));
            if (wanted(name, survey) > usable) {
                throw refusal("group " + name + " needs " + wanted(name, survey) + " hosts, but only " + usable
                        + " answer and are not drained: start more, or name --members or fewer --replicas");
            }
        }
    }

    /** The error for restoring a backup under the name of an existing group. */
    private static InvalidRequestException exists(GroupId name) {
        return refusal(
                "group " + name + " exists: remove it, restore it under another name, or leave it out with --missing");
    }

    private static InvalidRequestException refusal(String reason) {
        return new InvalidRequestException("nothing was changed, because " + reason);
    }

    /** Places the groups in name order, so that every round chooses the same hosts as the first round. */
    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        Plan plan = new Plan();
        Set<GroupId> own = new TreeSet<>(backups.keySet());
        taken(survey).forEach(own::remove);
        Planner planner = new Planner(survey, own).avoid(failed);
        Map<GroupId, SameNameClusters> existing = SameNameClusters.in(survey);
        UnderReplicatedGroups unfinished = new UnderReplicatedGroups(survey);
        if (!survey.silent().isEmpty()) {
            plan.warn("no answer from " + Plan.names(survey.silent().keySet())
                    + ": if one returns with old replicas of these groups, run 'raftkit host clean' for it");
        }
        for (GroupId name : backups.keySet()) {
            SameNameClusters named = existing.getOrDefault(name, new SameNameClusters(name, List.of(), unfinished));
            if (!own.contains(name)) {
                leaveOut(named, survey, plan);
            } else if (named.current().isEmpty() && !named.all().isEmpty()) {
                named.awaitStart(plan);
            } else {
                restore(named, survey, planner, plan);
            }
        }
        return plan;
    }

    private void leaveOut(SameNameClusters named, Survey survey, Plan plan) {
        if (!isOnlyMissing) {
            plan.block(named.name(), "exists, and was not restored from this backup: remove it");
        } else if (named.current().isEmpty()) {
            plan.block(named.name(), "is empty or does not run: remove it, or start it");
        } else if (named.current().stream()
                .anyMatch(group -> group.leader().isEmpty()
                        || group.configuration().voters().size() < wanted(named.name(), survey))) {
            plan.warn(named.name(), "left out, but without a leader or with fewer voters: see 'raftkit status'");
        }
    }

    private void restore(SameNameClusters named, Survey survey, Planner planner, Plan plan) {
        GroupId name = named.name();
        SurveyedGroup begun =
                named.current().stream().filter(this::isRestored).findFirst().orElse(null);
        Set<NodeId> present = begun == null ? Set.of() : begun.configuration().voters();
        if (!members.isEmpty() && !members.containsAll(present)) {
            plan.block(name, "was restored before, on other hosts than " + Plan.names(members) + ": move or remove it");
            return;
        }
        List<NodeId> given = givenHosts(name, survey);
        List<Endpoint> further;
        if (given.isEmpty() || !given.containsAll(present)) {
            planner.count(present);
            further = planner.complete(name, present, wanted(name, survey));
        } else {
            planner.count(given);
            further = given.stream()
                    .filter(host -> !present.contains(host))
                    .flatMap(host -> Stream.ofNullable(survey.hosts().get(host)))
                    .map(HostFacts::endpoint)
                    .toList();
        }
        List<NodeId> voters = SameNameClusters.ids(present, further);
        named.checkPlacement(voters, wanted(name, survey), planner, plan);
        if (members.isEmpty() && replicas == 0 && voters.size() < intended(name)) {
            plan.warn(
                    name,
                    "there are hosts for only " + voters.size() + " of " + intended(name)
                            + " replicas: add hosts, and repeat the restore");
        }
        if (begun != null) {
            named.grow(begun, further, wanted(name, survey), plan);
        } else if (!voters.isEmpty()) {
            NodeId first = voters.getFirst();
            long time = backup(name).metadata().timestamp();
            String action = "restore on " + Plan.names(voters)
                    + (time == 0
                            ? ", as before its first command"
                            : ", without the writes after " + Instant.ofEpochMilli(time));
            Task task =
                    Task.of(name, action, hosts -> upload.apply(name, first)).withTarget(first);
            ClusterId parent = backup(name).metadata().configuration().clusterId();
            plan.add(UnderReplicatedGroups.marked(
                    task, first, new Step.MarkGrowing(name, parent, wanted(name, survey))));
        }
    }

    /** The group's hosts as given by the operator or the backup; empty if the planner must choose them. */
    public List<NodeId> givenHosts(GroupId name, Survey survey) {
        if (!members.isEmpty() || replicas > 0) {
            return members;
        }
        List<NodeId> former = formerVoters(name);
        boolean areThere =
                former.stream().map(id -> survey.hosts().get(id)).allMatch(host -> host != null && !host.isDrained());
        return areThere && former.size() == wanted(name, survey) ? former : List.of();
    }

    private int wanted(GroupId name, Survey survey) {
        if (!members.isEmpty() || replicas > 0) {
            return members.isEmpty() ? replicas : members.size();
        }
        long hosts = survey.silent().size()
                + survey.hosts().values().stream()
                        .filter(host -> !host.isDrained())
                        .count();
        return Math.max(formerVoters(name).size(), (int) Math.min(intended(name), hosts));
    }

    /**
     * The number of voters that the group should have: normally as many as in the backup. A backup of an import or an
     * unfinished recovery has only one voter, and gets the default or the pre-recovery number instead.
     */
    private int intended(GroupId name) {
        Configuration former = backup(name).metadata().configuration();
        if (former.endpoints().contains(IMPORT)) {
            return VOTERS_OF_AN_IMPORT;
        }
        return former.voters().size() == 1
                ? Lineage.votersToRegain(former)
                : former.voters().size();
    }

    /** The sorted voters in the backup of a group. */
    private List<NodeId> formerVoters(GroupId name) {
        return backup(name).metadata().configuration().voters().stream()
                .sorted()
                .toList();
    }

    private Snapshot backup(GroupId name) {
        return Objects.requireNonNull(backups.get(name));
    }
}
