package io.raftkit.system.swarm;

import io.raftkit.error.DamagedStateException;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.Objects;
import java.util.stream.Stream;

/** The state on disk of a member becomes corrupt. Once the node has noticed that, it must replace the state. */
final class CorruptStates extends Feature {
    CorruptStates(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(4, FaultKind.DISK, "gets a corrupt state", (replica, node) -> {
            if (replica.hasStateFile && swarm.replicas(replica.group).stream().noneMatch(Replica::isCorrupt)) {
                replica.corrupt(replica.ofState);
                swarm.operator.call();
            }
        });
    }

    @Override
    boolean explains(Replica replica, Throwable failure) {
        return replica.ofState.isPresent()
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(DamagedStateException.class::isInstance);
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        boolean isFound = risk == Risk.Kind.DAMAGE && replica.ofState.wasPresent();
        if (isFound) {
            swarm.coverage.add(FeatureKind.CORRUPT_STATES);
        }
        return isFound;
    }
}
