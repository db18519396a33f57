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
            if (replica.hasStateFile
                    && swarm.replicas(replica.group).stream().noneMatch(Replica::isCorrupt)
                    && !swarm.exempts(Exemption.REPLAY_OF_REMOVED_COMMAND, mayReplayRemovedCommand(replica))) {
                replica.corrupt(replica.ofState);
                swarm.operator.call();
            }
        });
    }

    /** The only member falls back to its own snapshot, and the log after it may hold a command of the old version. */
    private boolean mayReplayRemovedCommand(Replica replica) {
        return replica.group.members().size() == 1
                && replica.group.levels().application() < application.latest
                && application.second.codec().equals(Release.REMOVES_COMMAND.codec());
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
