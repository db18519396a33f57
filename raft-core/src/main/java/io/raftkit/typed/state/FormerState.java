package io.raftkit.typed.state;

import io.raftkit.shapes.Schema;
import io.raftkit.shapes.Schema.Kind;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.shapes.Schema.Part;
import io.raftkit.shapes.Schema.Role;
import io.raftkit.typed.WholeStateBefore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Migrates an old state that was not a record into the record field that has {@link WholeStateBefore}. The old state is
 * treated as a record with only that field, so all other fields follow the rules for added fields.
 */
record FormerState(RecordAdapter owner, int index, int version) {
    /**
     * Precedes the JSON in a snapshot if the state is the new record, not the old type. A map can have the same JSON as
     * a record, and a snapshot that was written outside a node has neither a version nor a schema that tells them
     * apart.
     */
    static final char RECORD_MARK = ' ';

    /** Returns null if no field has the annotation. */
    static @Nullable FormerState of(TypeAdapter state) {
        if (!(state instanceof RecordAdapter owner)) {
            return null;
        }
        FormerState found = null;
        for (int i = 0; i < owner.parts().size(); i++) {
            WholeStateBefore mark = owner.type().getRecordComponents()[i].getAnnotation(WholeStateBefore.class);
            if (mark == null) {
                continue;
            }
            if (found != null
                    || mark.value() < 1
                    || !isBare(StateSchema.of(owner.parts().get(i)))) {
                throw TypeAdapters.refusal(
                        owner.labels().get(i).description(),
                        "cannot have @WholeStateBefore(" + mark.value() + "). Put it on one field that is not a"
                                + " record, with a version of 1 or higher");
            }
            found = new FormerState(owner, i, mark.value());
        }
        return found;
    }

    static boolean isBare(Schema state) {
        return state.root().kind() != Kind.RECORD;
    }

    /** Returns the schema of a record whose only field has the old state's schema. */
    Schema wrap(Schema bare) {
        Map<String, Part> field = Map.of(owner.labels().get(index).name(), new Part(Role.PLAIN, 1, ""));
        List<Node> nodes = new ArrayList<>();
        nodes.add(new Node(Kind.RECORD, owner.type().getSimpleName(), "", field));
        for (Node node : bare.nodes()) {
            Map<String, Part> shifted = new HashMap<>(node.parts());
            shifted.replaceAll(
                    (name, part) -> part.type() < 0 ? part : new Part(part.role(), part.type() + 1, part.detail()));
            nodes.add(new Node(node.kind(), node.name(), node.detail(), shifted));
        }
        return new Schema(nodes);
    }

    /** Presents the {@link ReaderSchema} of the old state as that of a record with only the annotated field. */
    ReaderSchema wrap(ReaderSchema bare) {
        return new ReaderSchema() {
            @Override
            public @Nullable String nameOf(Label label) {
                return label.equals(owner.labels().get(index)) ? label.name() : null;
            }

            @Override
            public ReaderSchema member(String name) {
                return bare;
            }
        };
    }

    /**
     * Writes the old format, which is only the annotated field. Fails if that field is null, or if another field's
     * value would be lost.
     */
    void write(Object state, Object initial, JsonOutput out, ReaderSchema wrapped) throws IOException {
        owner.forKnownFields(state, initial, wrapped, (i, name) -> {
            Object value = owner.get(state, i);
            if (value == null) {
                throw Mismatch.notInForce("null");
            }
            owner.parts().get(i).write(value, out, wrapped.member(name));
        });
    }

    Object read(Object initial, JsonInput in) throws IOException {
        @Nullable Object[] values = owner.values(initial);
        values[index] = owner.parts().get(index).readNullable(in);
        return owner.restore(values);
    }
}
