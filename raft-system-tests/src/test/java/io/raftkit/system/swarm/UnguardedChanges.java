package io.raftkit.system.swarm;

import io.raftkit.model.Risk;

/** Version 2 changes the logic without a guard, under all faults. Replicas that differ by that must be noticed. */
final class UnguardedChanges extends Feature {
    UnguardedChanges(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        application.logic = Application.Logic.UNGUARDED;
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        boolean isFound = risk == Risk.Kind.REPLICAS_DIFFER
                && swarm.historyOf(replica.group).hasDiverged();
        if (isFound) {
            swarm.coverage.add(FeatureKind.UNGUARDED_CHANGES);
        }
        return isFound;
    }

    @Override
    void check() {
        swarm.operator.versions.addMissingGuards();
        swarm.operator.makeHealthy();
        Divergence.requireEqualStates(swarm);
    }
}
