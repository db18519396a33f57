package io.raftkit.client.jobs;

import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.SkippedIndexes;
import io.raftkit.deployment.Step;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All clusters that share one group name. Also plans the cleanup and growth after a recovery or restore. */
record SameNameClusters(GroupId name, List<SurveyedGroup> all, UnderReplicatedGroups unfinished) {
    static SortedMap<GroupId, SameNameClusters> in(Survey survey) {
        SortedMap<GroupId, SameNameClusters> byName = new TreeMap<>();
        UnderReplicatedGroups unfinished = new UnderReplicatedGroups(survey);
        survey.groups().stream()
                .collect(Collectors.groupingBy(SurveyedGroup::name))
                .forEach((name, clusters) -> byName.put(name, new SameNameClusters(name, clusters, unfinished)));
        return byName;
    }

    /** The clusters that have bootstrapped, and that no recovered or restored cluster has superseded. */
    List<SurveyedGroup> current() {
        return currentOf(all);
    }

    static List<SurveyedGroup> currentOf(List<SurveyedGroup> all) {
        return all.stream()
                .filter(group -> !group.cluster().equals(ClusterId.NONE) && !group.isSupersededAmong(all))
                .toList();
    }

    /** The hosts whose replica does not run. */
    List<NodeId> stopped() {
        return all.stream()
                .flatMap(group -> group.replicas().entrySet().stream())
                .filter(replica -> replica.getValue().status() == null)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the voter may still be able to vote. False if its host is unreachable or has lost the replica. */
    boolean mayVote(NodeId voter, Configuration configuration) {
        return all.stream()
                .map(group -> group.replicas().get(voter))
                .filter(Objects::nonNull)
                .anyMatch(replica -> replica.status() == null || configuration.isVoter(voter, replica.incarnation()));
    }

    void awaitStart(Plan plan) {
        plan.await(name, "its replica on " + Plan.names(stopped()) + " does not run: start it or remove it");
    }

    void blockAsAmbiguous(Plan plan) {
        blockAsAmbiguous(name, plan);
    }

    static void blockAsAmbiguous(GroupId name, Plan plan) {
        plan.block(
                name,
                "several clusters have this name, and none supersedes the others. "
                        + SurveyedGroup.adviceForRivals("NAME"));
    }

    /** Like {@link #grow}, on hosts that the planner chooses. */
    void regrow(SurveyedGroup group, int wanted, Planner planner, Plan plan) {
        List<Endpoint> further = planner.complete(name, group.configuration().voters(), wanted);
        grow(group, further, wanted, plan);
        checkPlacement(ids(group.configuration().voters(), further), wanted, planner, plan);
    }

    /**
     * Plans to quarantine the replicas of the clusters that {@code group} supersedes, and to add {@code further} as
     * voters.
     */
    void grow(SurveyedGroup group, List<Endpoint> further, int wanted, Plan plan) {
        NodeId leader = group.leader().orElse(null);
        if (current().size() > 1) {
            blockAsAmbiguous(plan);
        } else if (leader == null || !group.isSettled()) {
            plan.await(name, leader == null ? "it has no leader" : "its leader or members are changing");
        } else {
            all.stream()
                    .filter(group::supersedes)
                    .forEach(old -> old.replicas().keySet().forEach(host -> setAside(old, host, all, plan)));
            for (Endpoint host : further) {
                Step add = new Step.Add(name, group.cluster(), host);
                Task task = Task.of(name, "add " + host.id(), leader, add);
                plan.add(task.withTarget(host.id()));
            }
            if (group.configuration().voters().size() + further.size() >= wanted) {
                unfinished.finish(name, plan);
            }
        }
    }

    /**
     * Plans to quarantine a host's replica of the superseded cluster {@code old}. Warns if that replica has commands
     * that its successor in {@code all} lacks.
     */
    static void setAside(SurveyedGroup old, NodeId host, List<SurveyedGroup> all, Plan plan) {
        ReplicaFacts replica = Objects.requireNonNull(old.replicas().get(host));
        String action = "set aside on " + host + " the replica of a superseded cluster, with any writes that the new"
                + " one lacks (in its directory, as set-aside/" + old.name() + "-" + replica.incarnation() + ")";
        plan.add(Task.of(old.name(), action, host, new Step.SetAside(old.name(), old.cluster())));
        if (all.stream().anyMatch(successor -> successor.supersedes(old) && hasNewerCommands(replica, successor))) {
            plan.warn(
                    old.name(),
                    "the superseded replica on " + host
                            + " has newer entries, whose writes the recovered or restored group lacks. To read "
                            + "them, see 'If a lost host returns' in docs/operations/RECOVERY.md");
        }
    }

    /**
     * Whether the old replica has commands that the successor lacks. No host records where the logs forked, so
     * this compares with two upper bounds: the successor's configuration index and its leader's term.
     */
    private static boolean hasNewerCommands(ReplicaFacts old, SurveyedGroup successor) {
        NodeStatus own = old.status();
        NodeStatus leader = successor
                .leader()
                .map(id -> successor.replicas().get(id))
                .map(ReplicaFacts::status)
                .orElse(null);
        if (own == null || leader == null) {
            return false;
        }
        LogId last = Objects.requireNonNullElse(old.lastCommand(), new LogId(old.lastTerm(), own.lastIndex()));
        return SkippedIndexes.distance(last.index(), leader.configurationIndex()) < 0 || last.term() >= leader.term();
    }

    void checkPlacement(List<NodeId> voters, int wanted, Planner planner, Plan plan) {
        planner.checkZones(name, voters, plan);
        if (voters.size() < wanted) {
            plan.block(
                    name,
                    "only " + voters.size() + " of " + wanted + " voters have a host: start or undrain further hosts");
        }
    }

    static List<NodeId> ids(Collection<NodeId> present, List<Endpoint> further) {
        return Stream.concat(present.stream().sorted(), further.stream().map(Endpoint::id))
                .toList();
    }
}
