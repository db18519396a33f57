package io.raftkit.system.swarm;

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
}
