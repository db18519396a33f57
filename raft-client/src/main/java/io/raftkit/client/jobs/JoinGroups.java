package io.raftkit.client.jobs;

import io.raftkit.deployment.Refusals;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Goal: the replicas that have asked to join their groups are voters or spares (learners kept in reserve). The hosts
 * may be of any release.
 *
 * @param joining the hosts of these replicas, for each group
 * @param withoutVote the groups in which these replicas only need to be healthy, and need not become voters
 */
public record JoinGroups(Map<GroupId, List<NodeId>> joining, Set<GroupId> withoutVote) implements Goal {
    @Override
    public boolean needsAllHosts() {
        return false;
    }

    /** Longer than the default, because copying a large state takes time. */
    @Override
    public Duration maxWait() {
        return Duration.ofHours(1);
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        Plan plan = new Plan();
        Map<GroupId, List<SurveyedGroup>> byName =
                survey.groups().stream().collect(Collectors.groupingBy(SurveyedGroup::name));
        joining.forEach((name, hosts) -> {
            for (NodeId host : hosts) {
                byName.getOrDefault(name, List.of()).stream()
                        .filter(group -> group.replicas().containsKey(host))
                        .findAny()
                        .ifPresentOrElse(
                                group -> follow(group, host, plan),
                                () -> plan.block(
                                        name,
                                        "host " + host + " does not answer, or has no replica: see 'raftkit status'"));
            }
        });
        return plan;
    }

    private void follow(SurveyedGroup group, NodeId host, Plan plan) {
        ReplicaFacts replica = Objects.requireNonNull(group.replicas().get(host));
        Member member = group.configuration().member(host).orElse(null);
        if (votes(replica, host, group.configuration())) {
            return;
        }
        if (replica.status() == null || Refusals.mayNotJoin(replica.problem())) {
            plan.block(group.name(), "the replica on " + host + " cannot take part: " + replica.problem());
        } else if (!replica.problem().isEmpty()) {
            plan.await(group.name(), replica.problem());
        } else if (!withoutVote.contains(group.name()) && !group.hasSpareOn(host)) {
            if (member != null && member.suffrage() == Suffrage.OBSERVER) { // no leader promotes an observer by itself
                Step add = new Step.Add(group.name(), group.cluster(), member.endpoint());
                plan.add(Task.of(
                        group.name(), "give " + host + " a vote", group.hosts().getFirst(), add));
            } else {
                plan.await(group.name(), host + " gets its vote when it has caught up");
            }
        }
    }

    /** Whether the replica really votes. The configuration alone does not show this: it may have lost its data. */
    private static boolean votes(ReplicaFacts replica, NodeId host, Configuration members) {
        return (replica.is(ServerRole.FOLLOWER) || replica.is(ServerRole.LEADER))
                && members.isVoter(host)
                && !members.isJoint();
    }
}
