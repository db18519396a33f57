package io.raftkit.client.jobs;

import io.raftkit.deployment.Lineage;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Configuration;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Goal: each group that has no majority without the lost hosts starts a new cluster from its most up-to-date surviving
 * replica, and grows back to its former number of voters. That number is encoded in the new cluster id, so a repeated
 * job can find it.
 */
public record RecoverGroups(Set<NodeId> lost) implements Goal {
    /** Orders replicas by how up to date their logs are (Raft paper, §5.4.1). */
    private static final Comparator<ReplicaFacts> BY_LAST_ENTRY = Comparator.comparingLong(ReplicaFacts::lastTerm)
            .thenComparingLong(replica -> status(replica).lastIndex());

    public RecoverGroups {
        if (lost.isEmpty()) {
            throw new IllegalArgumentException("a recovery needs the hosts that are lost for good: name them");
        }
        lost = Collections.unmodifiableSet(new TreeSet<>(lost));
    }

    @Override
    public void check(Survey survey) {
        List<NodeId> alive =
                lost.stream().filter(id -> survey.hosts().containsKey(id)).toList();
        if (!alive.isEmpty()) {
            throw new InvalidRequestException("these hosts answer, so they are not lost: " + Plan.names(alive)
                    + ". If one has lost its disk, stop it during the recovery."
                    + " To finish an interrupted recovery, run 'raftkit group regrow'");
        }
        String gaps = HostPreconditions.gaps(survey, lost);
        if (!gaps.isEmpty()) {
            throw new UnreachableException("a recovery needs all hosts that are not lost, but " + gaps
                    + ". Start each, or name it as lost if it never returns");
        }
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        check(survey);
        Plan plan = new Plan();
        Planner planner = new Planner(survey).avoid(failed);
        plan.warn("groups that were only on " + Plan.names(lost)
                + " cannot be seen or recovered: restore them with 'raftkit group restore DIR --missing'");
        for (SameNameClusters named : SameNameClusters.in(survey).values()) {
            named.current().forEach(group -> plan(group, named, planner, plan));
            if (named.current().isEmpty()) {
                plan.block(
                        named.name(),
                        "no replica runs and knows its members: start them, or remove and restore the group");
            }
        }
        return plan;
    }

    private void plan(SurveyedGroup group, SameNameClusters named, Planner planner, Plan plan) {
        ReplicaFacts best = group.replicas().values().stream()
                .filter(replica -> replica.status() != null && replica.cluster().equals(group.cluster()))
                .max(BY_LAST_ENTRY.thenComparing(RecoverGroups::isMember))
                .orElse(null);
        if (best == null) {
            named.awaitStart(plan);
            return;
        }
        Configuration configuration = status(best).configuration();
        Set<NodeId> voters = new TreeSet<>(configuration.voters());
        voters.addAll(configuration.outgoingVoters());
        List<NodeId> gone = voters.stream()
                .filter(voter -> !named.mayVote(voter, configuration))
                .toList();
        boolean hasMajority =
                keepsMajority(configuration.voters(), gone) && keepsMajority(configuration.outgoingVoters(), gone);
        if (Collections.disjoint(voters, lost)) {
            if (hasMajority || group.leader().isPresent() || !isMember(best)) {
                regrow(group, named, planner, plan);
            } else {
                plan.block(
                        group.name(),
                        "it has no majority, because its replicas on " + Plan.names(gone)
                                + " are gone: stop these hosts and name them as lost, or remove the group");
            }
        } else if (hasMajority) {
            plan.warn(group.name(), "a majority is left: replace the lost members with 'raftkit host replace'");
            regrow(group, named, planner, plan);
        } else if (named.current().size() > 1) {
            named.blockAsAmbiguous(plan);
        } else if (!named.stopped().isEmpty()) { // a stopped replica may have more entries, or be mid-recovery
            named.awaitStart(plan);
        } else if (isMember(best)) {
            recover(group, best, gone, plan);
        } else {
            plan.block(
                    group.name(),
                    "the most up-to-date surviving replica is not a member, and may be far behind: "
                            + "remove and restore the group, or stop that host and use 'raftkit recover --group'");
        }
    }

    private static void recover(SurveyedGroup group, ReplicaFacts best, List<NodeId> gone, Plan plan) {
        NodeStatus status = status(best);
        plan.warn(
                group.name(),
                "gives up any write after entry " + new LogId(best.lastTerm(), status.lastIndex()) + " of "
                        + status.id() + ", which only " + Plan.names(gone) + " had");
        int voters = Lineage.votersToRegain(status.configuration());
        Task task = Task.of(
                group.name(),
                "recover from " + status.id() + ", to grow to " + voters + " voters",
                status.id(),
                new Step.Recover(group.name(), group.cluster(), gone));
        plan.add(UnderReplicatedGroups.marked(
                task, status.id(), new Step.MarkGrowing(group.name(), group.cluster(), voters)));
    }

    private static void regrow(SurveyedGroup group, SameNameClusters named, Planner planner, Plan plan) {
        int wanted = Lineage.formerVoters(group.cluster());
        if (wanted > 0) {
            named.regrow(group, wanted, planner, plan);
        }
    }

    private static boolean keepsMajority(Set<NodeId> voters, List<NodeId> gone) {
        return voters.isEmpty()
                || voters.stream().filter(voter -> !gone.contains(voter)).count() > voters.size() / 2;
    }

    private static boolean isMember(ReplicaFacts replica) {
        return status(replica).configuration().concerns(status(replica).id());
    }

    private static NodeStatus status(ReplicaFacts replica) {
        return Objects.requireNonNull(replica.status());
    }
}
