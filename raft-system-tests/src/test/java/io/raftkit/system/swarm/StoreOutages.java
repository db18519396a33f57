package io.raftkit.system.swarm;

import io.raftkit.testkit.simulation.observation.FaultKind;

/** For some time, the snapshot store of a member opens no snapshot. A running node must wait for it, and not stop. */
final class StoreOutages extends Feature {
    private static final int MAX_TIMEOUTS = 12;

    StoreOutages(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(20, FaultKind.DISK, "cannot open its snapshots", (replica, node) -> {
            long end = swarm.time().now() + random.nextLong(MAX_TIMEOUTS * swarm.timeout());
            replica.failsToOpen = () -> {
                // A start would be refused, so the outage ends with the process.
                boolean fails = swarm.hasFaults()
                        && swarm.time().now() < end
                        && replica.node().filter(node::equals).isPresent();
                if (fails) {
                    swarm.coverage.add(FeatureKind.STORE_OUTAGES);
                }
                return fails;
            };
        });
    }
}
