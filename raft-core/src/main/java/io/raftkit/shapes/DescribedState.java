package io.raftkit.shapes;

import io.raftkit.spi.StateMachine;
import java.util.Optional;

/** The type of one state machine's declared state, with its current value. These methods run on the apply loop. */
public interface DescribedState extends Described {
    /** The current state, which is immutable. */
    Object current();

    /** Captures the current state with all its fields. Equal states write equal bytes on every JVM. */
    StateMachine.Capture captureExactly();

    /**
     * Describes a field, type or value that the current state uses although the active version in {@code scope} cannot
     * read it. Objects that the state shares with the {@code earlier} state are not examined again.
     */
    Optional<String> additionUsedSince(Object earlier, SnapshotScope scope);
}
