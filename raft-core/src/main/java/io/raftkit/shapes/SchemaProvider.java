package io.raftkit.shapes;

import java.util.Optional;

/** A layer of a state machine that may know its shapes. The node asks when it starts. */
public interface SchemaProvider {
    /** The type of commands; empty if their codec cannot describe itself. */
    Optional<Described> commandType();

    /** The type of the state; empty unless it is declared. */
    Optional<Described> stateType();
}
