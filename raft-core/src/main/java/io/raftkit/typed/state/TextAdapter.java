package io.raftkit.typed.state;

import java.io.IOException;

/** A type whose values are a single text or number, and so can be the names in a JSON object. All are immutable. */
sealed interface TextAdapter extends TypeAdapter permits SimpleAdapter, EnumAdapter {
    Class<?> type();

    String text(Object value, ReaderSchema readerSchema) throws IOException;

    Object parse(String text) throws IOException;

    @Override
    default boolean isAlwaysFrozen() {
        return true;
    }
}
