package io.raftkit.typed.state;

import java.io.IOException;
import java.util.List;

/**
 * Encodes an enum by the names of its constants, or by their {@code @JsonValue}. {@code constants} and {@code labels}
 * are indexed by ordinal.
 */
record EnumAdapter(Class<?> type, List<?> constants, List<Label> labels, boolean isQuoted) implements TextAdapter {
    @Override
    @SuppressWarnings("EnumOrdinal") // the ordinal is only a list index, and is never stored
    public String text(Object value, ReaderSchema readerSchema) throws IOException {
        return readerSchema.require(labels.get(((Enum<?>) value).ordinal()));
    }

    @Override
    public Object parse(String text) throws IOException {
        int index = Label.indexOf(labels, text);
        if (index < 0) {
            throw new Mismatch(type.getSimpleName() + " has no constant " + text
                    + ". Put it back, or if it was renamed, add @JsonProperty(\"" + text + "\")");
        }
        return constants.get(index);
    }

    @Override
    public void write(Object value, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        if (isQuoted) {
            out.string(text(value, readerSchema));
        } else {
            out.literal(text(value, readerSchema));
        }
    }

    @Override
    public Object read(JsonInput in) throws IOException {
        return parse(isQuoted ? in.string() : in.literal());
    }
}
