package io.raftkit.system.swarm;

import io.raftkit.model.Risk;

/** A replica applies a command wrongly, and no result shows that. The members must notice it in a declared state. */
final class HiddenDifferences extends Feature {
    HiddenDifferences(Swarm swarm) {
        super(swarm);
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        return risk == Risk.Kind.REPLICAS_DIFFER
                && swarm.historyOf(replica.group).hasDiverged();
    }

    @Override
    void check() {
        swarm.operator.raiseFeatureLevel();
        Group group = swarm.world().groups().getFirst();
        if (Divergence.isHashed(swarm)
                && swarm.members(group).size() > 1
                && swarm.members(group).stream().allMatch(Replica::isCorrect)) {
            application.hidesErrors = true;
            PromisedAlarm.check(swarm, group, false);
            application.hidesErrors = false;
            swarm.coverage.add(FeatureKind.HIDDEN_DIFFERENCES);
        }
    }
}
