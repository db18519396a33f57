package io.raftkit.system.swarm;

import io.raftkit.testkit.simulation.observation.FaultKind;

/** Upgraded machines go back to version 1. Their nodes must run on, or stop with advice if version 2 is active. */
final class Rollbacks extends Feature {
    Rollbacks(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        during(
                4,
                () -> anyOf(swarm.world().machines().all())
                        .filter(machine -> machine.isUp() && application.versionOn(machine.id()) == 2)
                        .ifPresent(machine ->
                                swarm.inject(FaultKind.REQUEST, machine.id() + " goes back to version 1", () -> {
                                    application.install(machine.id(), 1);
                                    swarm.restart(machine);
                                    swarm.coverage.add(FeatureKind.ROLLBACKS);
                                })));
    }
}
