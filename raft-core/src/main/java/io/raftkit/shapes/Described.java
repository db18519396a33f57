package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import java.util.List;
import java.util.Optional;

/** A command type or state type with a known schema: the names and types of its records and fields. Thread-safe. */
public interface Described {
    /** The encoded schema. It is stored, and equal for equal types on every JVM. */
    Bytes shape();

    /** Lists how this type differs from a recorded schema; empty if the two use different formats. */
    List<Change> changesSince(Bytes recorded);

    /**
     * Returns the most severe data loss that occurs if {@code value} is read with the schema {@code shapeOfReader},
     * which may be this type's own schema. Dropping a null field does not count as a loss.
     */
    Optional<Change> lossAt(Bytes value, Bytes shapeOfReader);
}
