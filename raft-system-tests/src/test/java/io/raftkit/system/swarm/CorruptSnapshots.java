package io.raftkit.system.swarm;

import io.raftkit.error.StorageException;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.observation.FaultKind;

/** The latest snapshot of a member becomes corrupt. The node must replace it, at the latest after a restart. */
final class CorruptSnapshots extends Feature {
    CorruptSnapshots(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(4, FaultKind.DISK, "gets a corrupt snapshot", (replica, node) -> {
            if (corrupt(replica) && random.nextBoolean()) {
                swarm.restart(replica.machine);
            }
        });
    }

    private boolean corrupt(Replica replica) {
        if (replica.disk.snapshots().isEmpty()
                || swarm.replicas(replica.group).stream().anyMatch(Replica::isCorrupt)) {
            return false;
        }
        replica.corruptSnapshot = replica.disk.snapshots().getLast().snapshot();
        replica.corrupt(replica.ofSnapshot);
        swarm.operator.call();
        return true;
    }

    @Override
    boolean explains(Replica replica, Throwable failure) {
        return replica.ofSnapshot.isPresent() && failure instanceof StorageException;
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        boolean isFound = risk == Risk.Kind.DAMAGE && replica.ofSnapshot.wasPresent();
        if (isFound) {
            swarm.coverage.add(FeatureKind.CORRUPT_SNAPSHOTS);
        }
        return isFound;
    }

    /** Beside healthy peers, a node starts with a corrupt snapshot and repairs it without the operator. */
    @Override
    void check() {
        Group group = swarm.world().groups().get(0);
        anyOf(swarm.members(group))
                .filter(replica -> group.members().size() > 1 && corrupt(replica))
                .ifPresent(replica -> {
                    swarm.world().note(replica + " restarts with a corrupt snapshot");
                    swarm.restart(replica.machine);
                    replica.ofSnapshot.read(); // a node with its state on disk has not needed it
                    swarm.await(
                            group,
                            "Corruption Is Repaired",
                            replica + " keeps its corrupt snapshot",
                            () -> !replica.isCorrupt());
                });
    }
}
