package io.raftkit.shapes;

import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.util.Optional;
import java.util.function.IntConsumer;

/** The type of one state machine's declared state, with its current value. These methods run on the apply loop. */
public interface DescribedState extends Described {
    /** One state, which writes itself as JSON with all its fields. From any thread. */
    interface Value extends StateMachine.Capture {
        /**
         * A hash that is equal for equal values, whatever the JDK and the order of their declarations.
         *
         * @param throttle receives the progress in bytes, and may sleep
         */
        long hash(IntConsumer throttle) throws IOException;

        /** Whether {@code capture} is known to write exactly the same bytes. False if a wrapper has replaced it. */
        boolean isWrittenBy(StateMachine.Capture capture);
    }

    /** The current state, which is immutable. */
    Object current();

    /** The guard that each change of the current state passes. From any thread. */
    WriteGuard guard();

    /** Captures the current state for a comparison. */
    Value captureExactly();

    /**
     * Describes a field, type or value that the current state uses although the active version in {@code scope} cannot
     * read it. Objects that the state shares with the {@code earlier} state are not examined again.
     */
    Optional<String> additionUsedSince(Object earlier, SnapshotScope scope);
}
