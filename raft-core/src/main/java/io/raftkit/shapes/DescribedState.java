package io.raftkit.shapes;

import io.raftkit.spi.StateMachine;
import java.util.Optional;

/** The type of one state machine's declared state, with its present value. These methods run on the apply loop. */
public interface DescribedState extends Described {
    /** The present state, which is immutable. */
    Object current();

    /** Captures the present state with all its fields. Equal states write equal bytes on every JVM. */
    StateMachine.Capture captureExactly();

    /** What the state uses that is not in force in a scope. Skips all that it shares with an earlier state. */
    Optional<String> additionUsedSince(Object earlier, SnapshotScope scope);
}
