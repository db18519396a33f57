package io.raftkit.testkit.simulation.host;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks that each group that has a majority elects a leader in time, although no client sends a request that would
 * wake the group.
 *
 * <p>A quiet group is an idle one that relies on the heartbeats between hosts. At the latest, it detects the loss of
 * its leader at its own next heartbeat, which is rare. That must be the exception: after a single fault on a good
 * network, a follower must stop following the lost leader within two {@linkplain Deployment#waits election waits}.
 */
final class LeaderInTime {
    private static final String NAME = "Leader In Time";
    private static final int WAITS_TO_NOTICE = 2;
    private static final int WAITS_TO_ELECT = 10;

    /**
     * The most {@linkplain Deployment#waits election waits} for which an idle group without heartbeats of its own may
     * overlook the loss of its leader.
     */
    private static final int WAITS_TO_WAKE = 4;

    private final Deployment deployment;

    LeaderInTime(Deployment deployment) {
        this.deployment = deployment;
    }

    /** Requires that each group elects a leader in time after the fault phase has ended. */
    void afterAllFaults(List<SimulatedGroup> groups) {
        requireLeaders(groups, node -> false, deployment.waits(WAITS_TO_WAKE + WAITS_TO_ELECT));
    }

    /**
     * Injects one fault, and requires that each group that keeps its majority has a leader again in time.
     * {@code isLost} selects the nodes that the fault takes out.
     */
    void after(Runnable fault, Predicate<ReplicaNode> isLost) {
        Map<SimulatedGroup, NodeStatus> orphans = new LinkedHashMap<>();
        List<SimulatedGroup> groups = new ArrayList<>();
        for (SimulatedGroup group : deployment.groups()) {
            if (2 * group.nodes().stream().filter(isLost).count()
                    < group.replicas().size()) {
                groups.add(group);
                group.leader().filter(isLost).ifPresent(leader -> orphans.put(group, leader.status()));
            }
        }
        deployment.hostCounters().wakeUps +=
                orphans.keySet().stream().filter(SimulatedGroup::isQuiet).count();
        deployment.perform(fault);
        deployment.run(deployment.waits(WAITS_TO_NOTICE), () -> {
            orphans.entrySet().removeIf(orphan -> hasNoticed(orphan.getKey(), orphan.getValue(), isLost));
            return orphans.isEmpty();
        });
        orphans.forEach((group, lost) -> {
            throw deployment.failure(
                    group,
                    NAME,
                    "all followers still follow " + lost.id() + ", " + WAITS_TO_NOTICE
                            + " times the longest election timeout after it was lost",
                    null);
        });
        requireLeaders(groups, isLost, deployment.waits(WAITS_TO_ELECT));
    }

    private static boolean hasNoticed(SimulatedGroup group, NodeStatus lost, Predicate<ReplicaNode> isLost) {
        return group.nodes().stream().filter(isLost.negate()).anyMatch(node -> !follows(node.status(), lost));
    }

    private void requireLeaders(List<SimulatedGroup> groups, Predicate<ReplicaNode> isLost, long nanos) {
        List<SimulatedGroup> waiting = new ArrayList<>(groups);
        boolean allHaveOne = deployment.run(nanos, () -> {
            waiting.removeIf(group -> hasLeader(group, isLost));
            return waiting.isEmpty();
        });
        if (!allHaveOne) {
            throw deployment.failure(
                    waiting.getFirst(), NAME, "no leader after " + nanos / 1_000_000 + " ms without requests", null);
        }
    }

    /** Whether a majority of the voters follows one leader. */
    private static boolean hasLeader(SimulatedGroup group, Predicate<ReplicaNode> isLost) {
        List<NodeStatus> statuses = group.nodes().stream()
                .filter(isLost.negate())
                .map(ReplicaNode::status)
                .toList();
        return statuses.stream().filter(NodeStatus::isLeader).anyMatch(leader -> {
            Set<NodeId> voters = leader.configuration().voters();
            long following = statuses.stream()
                    .filter(each -> voters.contains(each.id()) && follows(each, leader))
                    .count();
            return 2 * following > voters.size();
        });
    }

    private static boolean follows(NodeStatus node, NodeStatus leader) {
        return node.term() == leader.term() && leader.id().equals(node.leader());
    }
}
