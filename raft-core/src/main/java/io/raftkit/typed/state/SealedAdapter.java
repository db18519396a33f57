package io.raftkit.typed.state;

import java.io.IOException;
import java.util.List;

/** A sealed interface: {@code {"type":"Record",..}} for a record, and {@code ["Enum","CONSTANT"]} for an enum. */
record SealedAdapter(Class<?> type, List<Class<?>> classes, List<Label> labels, List<TypeAdapter> parts)
        implements TypeAdapter {
    static final String TAG = "type";

    int indexOf(Object value) {
        return classes.indexOf(value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
    }

    @Override
    public void write(Object value, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        int index = indexOf(value);
        String name = readerSchema.require(labels.get(index));
        if (parts.get(index) instanceof RecordAdapter record) {
            out.open('{');
            out.name(TAG);
            out.string(name);
            record.writeRest(value, null, out, readerSchema.member(name));
        } else {
            out.open('[');
            out.next();
            out.string(name);
            out.next();
            parts.get(index).write(value, out, readerSchema.member(name));
            out.close(']');
        }
    }

    @Override
    public Object read(JsonInput in) throws IOException {
        if (in.take('[')) {
            TypeAdapter subtype = subtype(in.string());
            in.expect(',');
            Object value = subtype.read(in);
            in.expect(']');
            return value;
        }
        if (in.open('{', '}') && in.name().equals(TAG) && subtype(in.string()) instanceof RecordAdapter record) {
            return record.readRest(in.next('}'), null, in);
        }
        throw Mismatch.expected("a subtype of " + type.getSimpleName());
    }

    private TypeAdapter subtype(String name) throws Mismatch {
        int index = Label.indexOf(labels, name);
        if (index < 0) {
            throw new Mismatch(type.getSimpleName() + " has no subtype " + name
                    + ". Put it back, or if it was renamed, add @JsonTypeName(\"" + name + "\")");
        }
        return parts.get(index);
    }

    @Override
    public Object freeze(Object value, Nesting nesting) {
        return parts.get(indexOf(value)).freeze(value, nesting);
    }
}
