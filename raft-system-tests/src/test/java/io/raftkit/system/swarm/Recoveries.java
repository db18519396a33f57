package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Evidence;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.MachineFaults;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.List;

/**
 * All members but one are lost, and the survivor begins a new cluster, which the others join. Under faults, the
 * survivor is up to date, so all oracles go on. In the end one lags, and must keep all writes up to the entry that it
 * announces.
 */
final class Recoveries extends Feature {
    Recoveries(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(2, FaultKind.WIPE, "may become the only survivor", this::recoverIfUpToDate);
    }

    private void recoverIfUpToDate(Replica survivor, RaftNode node) {
        SimulatedCluster cluster = swarm.standalone().cluster;
        MachineFaults faults = survivor.machine.faults();
        boolean isUpToDate = node.status().lastApplied() == survivor.group.commitIndex()
                && cluster.nodes().stream()
                        .allMatch(other -> other.view().log().hardState().term()
                                <= node.status().term());
        if (!isUpToDate
                || survivor.isCorrupt()
                || !survivor.isCorrect()
                || faults.mayFailSnapshots()
                || node.health().cause() != NodeHealth.Cause.NONE) {
            return;
        }
        List<SimulatedNode> others = cluster.nodes().stream()
                .filter(other -> other.hasEverStarted() && !other.id().equals(survivor.id()))
                .toList();
        others.forEach(other -> cluster.wipe(other.id()));
        faults.heal();
        swarm.world().stop(survivor.id());
        cluster.node(survivor.id()).recover();
        swarm.world().start(survivor.id());
        for (SimulatedNode other : others) {
            other.joinAs(Suffrage.LEARNER);
            other.start();
        }
        swarm.operator.call();
    }

    @Override
    void check() {
        ClusterWorld former = swarm.standalone();
        NodeId survivor = anyOf(swarm.members(former)).orElseThrow().id();
        if (former.configuration().orElseThrow().voters().size() < 3
                || !former.cluster.faultBudget().canLoseDisk(survivor)) {
            return;
        }
        former.stop(survivor);
        swarm.commit(former, 3);
        try (Disaster disaster = new Disaster(swarm, former.servers().size())) {
            SimulatedCluster cluster = disaster.cluster;
            cluster.node(survivor).takeDiskOf(former.cluster.node(survivor));
            Evidence announced = cluster.node(survivor).recover();

            cluster.nodes().forEach(node -> node.joinAs(node.id().equals(survivor) ? null : Suffrage.LEARNER));
            disaster.requireServiceWith(former, announced.last().index());
            swarm.coverage.add(FeatureKind.RECOVERY);
        }
        former.cluster.wipe(survivor);
    }
}
