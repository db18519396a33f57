package io.raftkit.system.swarm;

import io.raftkit.RaftHost;
import io.raftkit.model.GroupId;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.Set;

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
                                    swarm.world().host(machine.id()).ifPresent(this::requireHonestReadiness);
                                    swarm.coverage.add(FeatureKind.ROLLBACKS);
                                })));
    }

    /** A host is unready for exactly the groups that have lost a voter to its rollback. */
    private void requireHonestReadiness(RaftHost host) {
        Set<GroupId> reported = host.incompatible();
        host.nodes().forEach((name, node) -> {
            boolean hasLostVoter =
                    node.failure().filter(VersionRepair::asksForUpgrade).isPresent()
                            && node.status().configuration().isVoter(host.id());
            swarm.world()
                    .groupOn(host.id(), name)
                    .expect(
                            hasLostVoter
                                    ? reported.contains(name)
                                    : !reported.contains(name) || node.failure().isPresent() || node.isOutvoted(),
                            "Too Old Hosts Are Not Ready",
                            () -> host.id() + " is incompatible with " + reported + ", and has " + node.health());
        });
    }

    @Override
    void check() {
        swarm.world()
                .machines()
                .all()
                .forEach(machine -> swarm.world().host(machine.id()).ifPresent(this::requireHonestReadiness));
    }
}
