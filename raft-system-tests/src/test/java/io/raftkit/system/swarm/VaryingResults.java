package io.raftkit.system.swarm;

import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import java.util.HashSet;
import java.util.Set;

/**
 * Harmless variation: results differ between nodes, while the states are equal. Either each process has its own order,
 * as of {@code Map.of}, or a build with a corrected word is rolled out.
 */
final class VaryingResults extends Feature {
    private final Set<NodeId> reworded = new HashSet<>();

    VaryingResults(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        swarm.operator.call();
        if (random.nextBoolean()) {
            application.wording = machine -> random.nextBoolean() ? " alice bob" : " bob alice";
            return;
        }
        application.wording = machine -> reworded.contains(machine) ? " balance" : " balanse";
        swarm.world()
                .machines()
                .all()
                .forEach(machine -> during(1, () -> {
                    swarm.world().note(machine.id() + " gets a build with a reworded result");
                    reworded.add(machine.id());
                    swarm.restart(machine);
                }));
    }

    /** Faults can keep the members from comparing their states. {@link DivergenceRepair} checks that this ends. */
    @Override
    boolean explains(Replica replica, Risk.Kind risk) {

        return risk == Risk.Kind.REPLICAS_DIFFER;
    }

    @Override
    void check() {
        Divergence.letMembersCompare(swarm, swarm.world().groups().get(0), 8);
        swarm.coverage.add(FeatureKind.VARYING_RESULTS);
    }
}
