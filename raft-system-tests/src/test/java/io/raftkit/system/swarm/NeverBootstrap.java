package io.raftkit.system.swarm;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNodeBuilder;

/** Nodes get {@code neverBootstrap} once their cluster has begun. That must hold up no join, restore or recovery. */
final class NeverBootstrap extends Feature {
    private boolean hasBegun;

    NeverBootstrap(Swarm swarm) {
        super(swarm);
    }

    @Override
    void configure(RaftNodeBuilder builder) {
        hasBegun |= swarm.standalone().configuration().isPresent();
        if (hasBegun) {
            builder.neverBootstrap();
        }
    }

    @Override
    void configure(GroupBuilder builder) {
        if (swarm.world().groups().stream()
                .anyMatch(group ->
                        group.id().equals(builder.id()) && group.configuration().isPresent())) {
            builder.neverBootstrap();
        }
    }

    /** Servers that have all lost their disks begin no empty cluster. */
    @Override
    void check() {
        hasBegun = true;
        try (Disaster disaster = new Disaster(swarm, random.nextInt(1, 4))) {
            disaster.cluster.start();
            swarm.pass(5);
            if (disaster.world.leader().isPresent()) {
                throw disaster.world.failure("No Empty Cluster", "servers with neverBootstrap have elected a leader");
            }
            swarm.coverage.add(FeatureKind.NEVER_BOOTSTRAP);
        }
    }
}
