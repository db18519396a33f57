package io.raftkit.system.swarm;

import io.raftkit.model.Levels;
import io.raftkit.model.Risk;

/** A restarted node warms up from 100 entries on, files are verified often, and an upgrade is stuck after 3.6 s. */
final class LowThresholds extends Feature {
    static final int DIVISOR = 1_000;

    LowThresholds(Swarm swarm) {
        super(swarm);
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        if (risk == Risk.Kind.UPGRADE_STUCK) {
            swarm.coverage.add(FeatureKind.LOW_THRESHOLDS);
        }
        Levels active = replica.group.levels();
        return risk == Risk.Kind.UPGRADE_STUCK
                && (swarm.hasFaults()
                        || swarm.has(FeatureKind.UPGRADES)
                        || active.features() < Levels.NEWEST
                        || active.application() == 0);
    }
}
