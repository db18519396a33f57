package io.raftkit.system.swarm;

import io.raftkit.spi.NoSpaceException;
import io.raftkit.testkit.simulation.observation.FaultKind;

/**
 * The state is in a file, whose commits meet crashes and full disks. The oracle "State Behind Log" checks each commit.
 */
final class StateOnDisk extends Feature {
    StateOnDisk(Swarm swarm) {
        super(swarm);
    }

    /** A node that cannot commit a restored snapshot has no usable state. */
    @Override
    boolean explains(Replica replica, Throwable failure) {
        return failure.getCause() instanceof NoSpaceException;
    }

    @Override
    void begin() {
        application.isOnDisk = true;
        application.hasRows = swarm.seed % 4 != 3;
        during(
                1,
                () -> swarm.inject(
                        FaultKind.DISK,
                        "the disks of the states are full",
                        () -> application.stateDiskFullUntil = swarm.time().now() + 4 * swarm.timeout()));
        application.onCommit.add(() -> swarm.coverage.add(FeatureKind.STATE_ON_DISK));
    }
}
