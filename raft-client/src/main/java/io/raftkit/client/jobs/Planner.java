package io.raftkit.client.jobs;

import io.raftkit.client.verdict.Verdict;
import io.raftkit.deployment.HostFacts;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses the hosts of new replicas, for all jobs. It is pure: the same survey and the same calls give the same hosts.
 * Use one instance per plan: each choice adds to the load that later choices see.
 *
 * <p>A candidate has answered, is not drained, and has room. Among the candidates, these rules decide in turn:
 *
 * <ol>
 *   <li>the fewest members of the group in its zone; a host without a zone is a zone of its own
 *   <li>the fewest failed attempts to give it this group
 *   <li>the host does not hold a spare of the group, because choosing it would use up that spare
 *   <li>the host already has a replica that is catching up, left by an interrupted move
 *   <li>the fewest groups
 *   <li>the fewest groups in common with the other members, so that many hosts share the work when one dies
 *   <li>the lowest id
 * </ol>
 */
public final class Planner {
    private final Survey survey;
    private final Set<NodeId> targets;

    // Hash maps are safe here: they are only used for lookups, so no result depends on iteration order.
    private final Map<NodeId, Integer> loads = new HashMap<>();
    private final Map<NodeId, Integer> arrivals = new HashMap<>();
    private final Map<List<NodeId>, Integer> common = new HashMap<>();
    private final Map<String, List<NodeId>> failures = new HashMap<>();
    private final Map<GroupId, Set<NodeId>> catchingUp = new HashMap<>();
    private final Map<GroupId, List<NodeId>> spares = new HashMap<>();

    public Planner(Survey survey) {
        this(survey, Set.of());
    }

    /**
     * Creates a planner that leaves the {@code uncounted} groups out of each host's number of groups, until the caller
     * {@linkplain #count counts} or places them.
     */
    public Planner(Survey survey, Set<GroupId> uncounted) {
        this.survey = survey;
        this.targets = new TreeSet<>(survey.hosts().keySet());
        for (SurveyedGroup group : survey.groups()) {
            Configuration configuration = group.configuration();
            if (!uncounted.contains(group.name())) {
                count(configuration.voters());
            }
            reserveRoom(group);
            group.members().stream()
                    .filter(group::hasSpareOn)
                    .forEach(host -> spares.computeIfAbsent(group.name(), name -> new ArrayList<>())
                            .add(host));
            configuration.members().stream()
                    .filter(member -> !member.isVoter() && group.replicas().containsKey(member.id()))
                    .forEach(member -> catchingUp
                            .computeIfAbsent(group.name(), name -> new HashSet<>())
                            .add(member.id()));
        }
    }

    /** Reserves capacity for the missing replicas of a partly created group, whose members cannot be changed. */
    private void reserveRoom(SurveyedGroup group) {
        group.replicas().values().stream()
                .flatMap(replica -> replica.firstMembers().stream())
                .map(Endpoint::id)
                .distinct()
                .filter(host -> !group.replicas().containsKey(host))
                .forEach(host -> arrivals.merge(host, 1, Integer::sum));
    }

    /** Restricts the candidates to these hosts. An empty collection means no restriction. */
    public Planner onlyTo(Collection<NodeId> hosts) {
        if (!hosts.isEmpty()) {
            targets.retainAll(hosts);
        }
        return this;
    }

    Planner except(Collection<NodeId> hosts) {
        targets.removeAll(hosts);
        return this;
    }

    /** Lowers the priority of each host on which placing the same group has already failed. */
    public Planner avoid(List<Task> failed) {
        for (Task task : failed) {
            if (task.target() != null) {
                failures.computeIfAbsent(task.subject(), key -> new ArrayList<>())
                        .add(task.target());
            }
        }
        return this;
    }

    /** Counts an existing group towards the load (the number of groups) of each of these hosts. */
    public void count(Collection<NodeId> members) {
        List<NodeId> counted = new ArrayList<>();
        for (NodeId member : members) {
            count(member, counted, 1);
            counted.add(member);
        }
    }

    private void count(NodeId host, Collection<NodeId> others, int change) {
        loads.merge(host, change, Integer::sum);
        for (NodeId other : others) {
            common.merge(List.of(host, other), change, Integer::sum);
            common.merge(List.of(other, host), change, Integer::sum);
        }
    }

    /** Subtracts a member that leaves a group from its host's load. */
    void leave(NodeId host, Collection<NodeId> staying) {
        count(host, staying, -1);
    }

    /** Chooses additional hosts to bring a group to this number of replicas; fewer if candidates run out. */
    public List<Endpoint> complete(GroupId group, Collection<NodeId> present, int replicas) {
        List<NodeId> members = new ArrayList<>(present);
        List<Endpoint> further = new ArrayList<>();
        for (int i = present.size(); i < replicas; i++) {
            choose(group, members, Set.of()).ifPresent(host -> {
                members.add(host.id());
                further.add(host);
            });
        }
        return further;
    }

    /** Chooses the host of one new replica, given the members that stay; empty if there is no candidate. */
    public Optional<Endpoint> choose(GroupId group, Collection<NodeId> staying, Collection<NodeId> excluded) {
        Optional<NodeId> best = targets.stream()
                .filter(host -> !staying.contains(host) && !excluded.contains(host) && takes(host, group))
                .min(Comparator.comparingInt((NodeId host) -> inZoneOf(host, staying))
                        .thenComparingInt(host -> failures(host, group))
                        .thenComparing(
                                host -> spares.getOrDefault(group, List.of()).contains(host))
                        .thenComparing(host -> !isCatchingUp(host, group))
                        .thenComparingInt(this::load)
                        .thenComparingInt(host -> inCommon(host, staying))
                        .thenComparing(Comparator.naturalOrder()));
        best.ifPresent(host -> {
            count(host, staying, 1);
            arrivals.merge(host, isCatchingUp(host, group) ? 0 : 1, Integer::sum);
        });
        return best.map(host -> facts(host).endpoint());
    }

    /** Warns if one zone has a majority of these voters. */
    public void checkZones(GroupId group, Collection<NodeId> voters, Plan plan) {
        Verdict.majorityZone(voters, survey::zoneOf)
                .ifPresent(zone -> plan.warn(
                        group,
                        "a majority is in zone " + zone
                                + ", so the group fails if that zone does: run 'raftkit host fill' for "
                                + "a host in another zone"));
    }

    boolean isInMajorityZone(NodeId host, Collection<NodeId> voters) {
        return Verdict.majorityZone(voters, survey::zoneOf).equals(Optional.of(survey.zoneOf(host)));
    }

    boolean takes(NodeId host, GroupId group) {
        HostFacts facts = facts(host);
        return !facts.isDrained() && (facts.room() > arrivals.getOrDefault(host, 0) || isCatchingUp(host, group));
    }

    boolean isCatchingUp(NodeId host, GroupId group) {
        return catchingUp.getOrDefault(group, Set.of()).contains(host);
    }

    int failures(NodeId host, GroupId group) {
        return Collections.frequency(failures.getOrDefault(Task.subject(group), List.of()), host);
    }

    int load(NodeId host) {
        return loads.getOrDefault(host, 0);
    }

    int inZoneOf(NodeId host, Collection<NodeId> members) {
        String zone = survey.zoneOf(host);
        return zone.isEmpty()
                ? 0
                : (int) members.stream()
                        .filter(each -> survey.zoneOf(each).equals(zone))
                        .count();
    }

    private int inCommon(NodeId host, Collection<NodeId> members) {
        return members.stream()
                .mapToInt(each -> common.getOrDefault(List.of(host, each), 0))
                .sum();
    }

    private HostFacts facts(NodeId host) {
        return Objects.requireNonNull(survey.hosts().get(host));
    }
}
