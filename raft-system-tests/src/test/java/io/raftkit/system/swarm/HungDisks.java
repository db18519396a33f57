package io.raftkit.system.swarm;

import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.Set;

/** The disk of a member hangs for good, while its node answers. The node must say so, and so must its leader. */
final class HungDisks extends Feature {
    HungDisks(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(1, FaultKind.HANG, "has a disk that hangs for good", (replica, node) -> {
            replica.machine.faults().hangForGood(true);
            swarm.operator.call();
        });
    }

    @Override
    void check() {
        Group group = swarm.world().groups().get(0);
        Set<NodeId> voters = group.configuration().orElseThrow().voters();
        if (voters.size() < 3 || swarm.has(FeatureKind.SPARES)) {
            return;
        }
        Replica voter =
                swarm.replica(group, anyOf(voters.stream().sorted().toList()).orElseThrow());
        swarm.operator.whileAway(() -> requireReport(group, voter));
        swarm.coverage.add(FeatureKind.HUNG_DISKS);
    }

    private void requireReport(Group group, Replica voter) {
        swarm.world().note("the disk of " + voter + " hangs for good");
        voter.machine.faults().hangForGood(true);
        swarm.commit(group, 1);
        swarm.await(
                group,
                "Hung Voters Are Reported",
                "no leader reports " + voter,
                () -> group.leader().stream()
                        .flatMap(leader -> leader.risks().stream())
                        .anyMatch(risk -> risk.kind() == Risk.Kind.VOTER_GONE));
    }
}
