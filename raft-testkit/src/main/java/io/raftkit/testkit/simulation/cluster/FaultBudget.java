package io.raftkit.testkit.simulation.cluster;

import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.oracle.CommittedLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Limits how many disks may lose their data. Every configuration that is current, or may become current, keeps a
 * majority of intact disks. If a committed entry is lost nevertheless, the code under test is wrong.
 */
public final class FaultBudget implements Observer {
    private final SimulatedCluster cluster;
    private final List<NodeId> first;

    /**
     * Nodes that lost their disk before the cluster committed its first configuration, which may still name the
     * incarnations of their old disks.
     */
    private final Set<NodeId> lostBeforeBootstrap = new HashSet<>();

    /** Creates the budget of a cluster whose members {@code first} have empty disks. */
    FaultBudget(SimulatedCluster cluster, List<NodeId> first) {
        this.cluster = cluster;
        this.first = first;
    }

    @Override
    public void wiped(NodeId node) {
        if (committedLog().configurations().isEmpty()) {
            lostBeforeBootstrap.add(node);
        }
    }

    private CommittedLog committedLog() {
        return cluster.oracles().committedLog();
    }

    /** Whether each current or pending configuration keeps a majority of intact disks if this node is wiped. */
    public boolean canLoseDisk(NodeId id) {
        boolean mayBegin = !committedLog().configurations().isEmpty() || canBootstrapWithout(id);
        return mayBegin && canRunWithout(member -> member.id().equals(id));
    }

    /**
     * Whether each of the {@link #possibleConfigurations} keeps a majority without the {@code missing} members and
     * without those that lost their disk.
     */
    public boolean canRunWithout(Predicate<Member> missing) {
        return possibleConfigurations().stream()
                .allMatch(each -> hasIntactMajority(each, missing.or(this::hasLostDisk)));
    }

    private boolean canBootstrapWithout(NodeId id) {
        Set<NodeId> lost = new HashSet<>(lostBeforeBootstrap);
        lost.add(id);
        lost.retainAll(first);
        return 2 * lost.size() < first.size();
    }

    /** Whether a majority of this configuration has intact disks now. */
    public boolean hasIntactMajority(Configuration configuration) {
        return hasIntactMajority(configuration, this::hasLostDisk);
    }

    /** All configurations that are current on some node, or may become current. */
    public List<Configuration> possibleConfigurations() {
        List<Configuration> all = new ArrayList<>(cluster.adminRequests().pendingTargets());
        Map.Entry<Long, Configuration> committed =
                committedLog().configurations().lastEntry();
        long from = committed == null ? 0 : committed.getKey();
        if (committed != null) {
            all.add(committed.getValue());
        }
        for (SimulatedNode node : cluster.nodes()) {
            all.addAll(node.view().log().configurations().tailMap(from, true).values());
            all.addAll(
                    node.view().durable().configurations().tailMap(from, true).values());
        }
        return all;
    }

    /**
     * Whether a majority of the voters has intact disks, in both halves of a joint configuration. A leader promotes
     * learners on its own, so this assumes the worst case: all learners that have lost their disk become voters.
     */
    private static boolean hasIntactMajority(Configuration configuration, Predicate<Member> hasLostDisk) {
        long learners = configuration.members().stream()
                .filter(member -> member.suffrage() == Suffrage.LEARNER)
                .filter(hasLostDisk)
                .count();
        return hasMajority(configuration.members(), hasLostDisk, learners)
                && (!configuration.isJoint() || hasMajority(configuration.outgoing(), hasLostDisk, 0));
    }

    private static boolean hasMajority(List<Member> half, Predicate<Member> hasLostDisk, long more) {
        List<Member> voters = half.stream().filter(Member::isVoter).toList();
        long intact = voters.stream().filter(hasLostDisk.negate()).count();
        return 2 * intact > voters.size() + more;
    }

    /** Whether the member has a known incarnation that differs from that of its node's current disk. */
    public boolean hasLostDisk(Member member) {
        return !member.incarnation().equals(Incarnation.UNKNOWN)
                && !member.incarnation().equals(cluster.node(member.id()).incarnation());
    }
}
