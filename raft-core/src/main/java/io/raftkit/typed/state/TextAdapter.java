package io.raftkit.typed.state;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A type whose values are a single text or number, and so can be the names in a JSON object. All are immutable. */
sealed interface TextAdapter extends TypeAdapter permits SimpleAdapter, EnumAdapter {
    Class<?> type();

    String text(Object value, ReaderSchema readerSchema) throws IOException;

    Object parse(String text) throws IOException;

    /** The value as an instance of {@link #type}: the content of a {@link ValueClass}, or else the value itself. */
    default @Nullable Object plain(@Nullable Object value) {
        return value;
    }

    @Override
    default boolean isAlwaysFrozen() {
        return true;
    }
}
