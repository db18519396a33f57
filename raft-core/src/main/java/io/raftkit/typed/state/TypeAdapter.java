package io.raftkit.typed.state;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Freezes (makes immutable), writes and reads the values of one declared type. Callers handle null. */
sealed interface TypeAdapter
        permits TextAdapter, OptionalAdapter, CollectionAdapter, MapAdapter, RecordAdapter, SealedAdapter {
    void write(Object value, JsonOutput out, ReaderSchema readerSchema) throws IOException;

    Object read(JsonInput in) throws IOException;

    /** Returns the value as a snapshot would restore it, with unmodifiable collections; may return the same object. */
    default Object freeze(Object value, Nesting nesting) {
        return value;
    }

    /** The substitute for null in a field of this type: an empty container, a primitive's default, or else null. */
    default @Nullable Object absent() {
        return null;
    }

    /** The adapters for the values directly inside this type, such as its fields or elements, or for its subtypes. */
    default List<TypeAdapter> parts() {
        return List.of();
    }

    /** Whether {@link #freeze} returns every value as it is. */
    default boolean isAlwaysFrozen() {
        return false;
    }

    default void writeNullable(@Nullable Object value, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        if (value != null) {
            write(value, out, readerSchema);
        } else if (readerSchema.readsNull()) {
            out.literal("null");
        } else {
            throw Mismatch.notInForce("null");
        }
    }

    default @Nullable Object readNullable(JsonInput in) throws IOException {
        return in.takeNull() ? freezeNullable(null, in.nesting()) : read(in);
    }

    default @Nullable Object freezeNullable(@Nullable Object value, Nesting nesting) {
        return value == null ? null : freeze(value, nesting);
    }

    /** This adapter, and the adapters of all types that its values can contain at any depth. */
    default Set<TypeAdapter> reachable() {
        Set<TypeAdapter> found = new LinkedHashSet<>(List.of(this));
        for (Deque<TypeAdapter> open = new ArrayDeque<>(found); !open.isEmpty(); ) {
            open.remove().parts().stream().filter(found::add).forEach(open::add);
        }
        return found;
    }
}
