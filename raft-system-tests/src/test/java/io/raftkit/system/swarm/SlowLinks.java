package io.raftkit.system.swarm;

import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;

/** All links are slow {@link TcpLinks} throughout the fault phase, so that other faults meet long queues. */
final class SlowLinks extends Feature {
    SlowLinks(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        SimulatedNetwork network = swarm.world().machines().network();
        TcpLinks links = new TcpLinks(swarm.time(), Draw.one(random, 30_000L, 100_000L, 500_000L), 100_000);
        network.carryBy(links);
        swarm.later(swarm.faultNanos(), () -> {
            links.speedUp();
            network.carryBy(null);
            swarm.coverage.add(FeatureKind.SLOW_LINKS);
        });
    }
}
