package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import java.util.List;
import java.util.Optional;

/** A type of commands or of a state that knows its shape: the names and types of its records and fields. Thread-safe. */
public interface Described {
    /** The encoded shape. It is stored, and equal for equal types on every JVM. */
    Bytes shape();

    /** How this type differs from a recorded shape; nothing if that is of another format, and cannot be compared. */
    List<Change> changesSince(Bytes recorded);

    /**
     * The gravest loss of a reader with the given shape, which may be this type's own, at an encoded value. A field
     * that is null is no loss.
     */
    Optional<Change> lossAt(Bytes value, Bytes shapeOfReader);
}
