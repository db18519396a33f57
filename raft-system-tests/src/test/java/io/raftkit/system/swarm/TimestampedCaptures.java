package io.raftkit.system.swarm;

import io.raftkit.model.Risk;
import java.util.concurrent.TimeUnit;

/** Harmless variation: each hand-written capture begins with the time, as {@code Properties.store} does. */
final class TimestampedCaptures extends Feature {
    TimestampedCaptures(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        application.captureTime = () -> {
            swarm.coverage.add(FeatureKind.TIMESTAMPED_CAPTURES);
            return TimeUnit.NANOSECONDS.toSeconds(swarm.time().now());
        };
    }

    /** {@link DivergenceRepair} fails the run if this lasts, but only after the other features have had their turn. */
    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        return risk == Risk.Kind.REPLICAS_DIFFER;
    }
}
