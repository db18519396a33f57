package io.raftkit.typed.state;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** An optional, written as its content or as null. An optional that is null counts as empty. */
record OptionalAdapter(Object empty, TypeAdapter content) implements TypeAdapter {
    static @Nullable Object unwrap(Object value) {
        if (value instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        }
        if (value instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        }
        if (value instanceof OptionalDouble number) {
            return number.isPresent() ? number.getAsDouble() : null;
        }
        return ((Optional<?>) value).orElse(null);
    }

    @Override
    public void write(Object value, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        content.writeNullable(unwrap(value), out, readerSchema);
    }

    @Override
    public Object read(JsonInput in) throws IOException {
        Object value = content.read(in);
        if (empty instanceof OptionalInt) {
            return OptionalInt.of((Integer) value);
        }
        if (empty instanceof OptionalLong) {
            return OptionalLong.of((Long) value);
        }
        return empty instanceof OptionalDouble ? OptionalDouble.of((Double) value) : Optional.of(value);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equals cannot tell a frozen copy from its original
    public Object freeze(Object value, Nesting nesting) {
        Object inner = unwrap(value);
        Object frozen = content.freezeNullable(inner, nesting);
        return frozen == inner ? value : Optional.ofNullable(frozen);
    }

    @Override
    public Object freezeNullable(@Nullable Object value, Nesting nesting) {
        return value == null ? empty : freeze(value, nesting);
    }

    @Override
    public Object absent() {
        return empty;
    }

    @Override
    public List<TypeAdapter> parts() {
        return List.of(content);
    }
}
