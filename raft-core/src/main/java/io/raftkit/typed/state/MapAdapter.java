package io.raftkit.typed.state;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a map as a JSON object if its keys are non-null simple values or enums, and otherwise as an array of pairs,
 * {@code [[key,value],..]}.
 */
record MapAdapter(MapKind kind, TypeAdapter key, TypeAdapter content) implements TypeAdapter {
    @Override
    public void write(Object map, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        ReaderSchema ofKeys = readerSchema.keys();
        ReaderSchema ofContent = readerSchema.content();
        if (key instanceof TextAdapter name && !kind.hasNullKey(map)) {
            out.open('{');
            for (Map.Entry<?, ?> entry : kind.entries(map)) {
                out.name(name.text(entry.getKey(), ofKeys));
                content.writeNullable(entry.getValue(), out, ofContent);
            }
            out.close('}');
            return;
        }
        out.open('[');
        for (Map.Entry<?, ?> entry : kind.entries(map)) {
            out.next();
            out.open('[');
            out.next();
            key.writeNullable(entry.getKey(), out, ofKeys);
            out.next();
            content.writeNullable(entry.getValue(), out, ofContent);
            out.close(']');
        }
        out.close(']');
    }

    @Override
    public Object read(JsonInput in) throws IOException {
        MapKind.Builder map = kind.builder();
        if (key instanceof TextAdapter name && in.peek() == '{') {
            for (boolean more = in.open('{', '}'); more; more = in.next('}')) {
                readValue(name.parse(in.name()), in, map);
            }
        } else {
            for (boolean more = in.open('[', ']'); more; more = in.next(']')) {
                in.expect('[');
                Object first = key.readNullable(in);
                in.expect(',');
                readValue(first, in, map);
                in.expect(']');
            }
        }
        return map.build();
    }

    private void readValue(@Nullable Object ofKey, JsonInput in, MapKind.Builder map) throws IOException {
        if (!map.put(ofKey, content.readNullable(in))) {
            throw Mismatch.expected("distinct keys");
        }
    }

    @Override
    public Object freeze(Object map, Nesting nesting) {
        return kind.freeze(map, freezer(key, nesting), freezer(content, nesting));
    }

    /** Allocates nothing for simple types, since every change of a map passes here. */
    private static UnaryOperator<@Nullable Object> freezer(TypeAdapter type, Nesting nesting) {
        return type.isAlwaysFrozen() ? each -> each : each -> type.freezeNullable(each, nesting);
    }

    @Override
    public Object absent() {
        return kind.builder().build();
    }

    @Override
    public List<TypeAdapter> parts() {
        return List.of(key, content);
    }
}
