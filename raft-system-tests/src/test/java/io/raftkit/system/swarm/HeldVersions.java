package io.raftkit.system.swarm;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.HashSet;
import java.util.Set;

/** All nodes have {@code holdVersion}. Version 2 replaces version 1 only after its confirmation, and then does so. */
final class HeldVersions extends Feature {
    private final Set<Group> hadFirstVersion = new HashSet<>();

    HeldVersions(Swarm swarm) {
        super(swarm);
    }

    @Override
    void configure(RaftNodeBuilder builder) {
        builder.holdVersion(true);
    }

    @Override
    void configure(GroupBuilder builder) {
        builder.holdVersion(true);
    }

    @Override
    void begin() {
        during(20, () -> swarm.world().groups().forEach(this::requireHeld));
        atMembers(
                Draw.one(random, 0, 6),
                FaultKind.REQUEST,
                "is asked to confirm version 2",
                (replica, node) -> confirm(replica.group, node));
    }

    private void requireHeld(Group group) {
        int active = group.levels().application();
        if (active == 1) {
            hadFirstVersion.add(group);
        }
        group.expect(
                active < 2 || !hadFirstVersion.contains(group) || swarm.operator.versions.mayBeConfirmed(group),
                "Held Versions Wait",
                () -> "version 2 is active without a confirmation");
    }

    private void confirm(Group group, RaftNode node) {
        requireHeld(group);
        swarm.operator.versions.confirm(group, node);
    }

    @Override
    void check() {
        swarm.pass(3);
        for (Group group : swarm.world().groups()) {
            requireHeld(group);
            swarm.operator.awaitActivation(group);
        }
    }
}
