package io.raftkit.typed.state;

import io.raftkit.shapes.Schema;
import io.raftkit.typed.json.StateRules;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state schema that the cluster has recorded, at the position {@code type}. It is compatible with this node's
 * schema, or the node would not have started.
 */
record RecordedReaderSchema(Schema schema, Schema.Node type) implements ReaderSchema {
    @Override
    public @Nullable String nameOf(Label label) {
        return type.reads(label.name())
                ? label.name()
                : label.aliases().stream().filter(type::reads).findFirst().orElse(null);
    }

    @Override
    public ReaderSchema member(String name) {
        return new RecordedReaderSchema(schema, schema.typeOf(type, name));
    }

    @Override
    public ReaderSchema content() {
        return member(StateRules.CONTENT);
    }

    @Override
    public ReaderSchema keys() {
        return member(StateRules.KEY);
    }

    @Override
    public boolean readsNull() {
        return !StateRules.isPrimitive(type);
    }

    @Override
    public boolean readsDuplicates() {
        return type.kind() != Schema.Kind.SET;
    }

    @Override
    public @Nullable String narrow(SimpleAdapter adapter, String text) {
        if (type.kind() == Schema.Kind.ENUM) {
            return type.has(text, Schema.Role.PLAIN) ? text : null;
        }
        SimpleAdapter theirs = SimpleAdapter.named(type.name());
        if (theirs == null || theirs.parser().equals(adapter.parser())) {
            return text;
        }
        try {
            String narrowed = adapter.isQuoted() ? text : whole(text);
            theirs.parse(narrowed);
            return adapter.parse(narrowed).equals(adapter.parse(text)) ? narrowed : null;
        } catch (IOException | NumberFormatException e) {
            return null;
        }
    }

    /** Converts text such as 5.0 or 1.0E7 to an integer. The narrower type of a widened number is always an integer. */
    private static String whole(String number) {
        return number.contains(".") ? Long.toString((long) Double.parseDouble(number)) : number;
    }
}
