package io.raftkit.typed.state;

import io.raftkit.shapes.Schema;
import io.raftkit.shapes.Schema.Kind;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.shapes.Schema.Part;
import io.raftkit.shapes.Schema.Role;
import io.raftkit.typed.json.StateRules;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Describes a {@link TypeAdapter}. The order of declarations in the source does not matter. */
final class StateSchema {
    private final Schema.Builder types = new Schema.Builder();

    private StateSchema() {}

    static Schema of(TypeAdapter root) {
        StateSchema schema = new StateSchema();
        schema.add(root);
        return schema.types.build();
    }

    private int add(TypeAdapter form) {
        return form instanceof OptionalAdapter optional
                ? add(optional.content())
                : types.add(form, () -> describe(form));
    }

    private Node describe(TypeAdapter form) {
        if (form instanceof SimpleAdapter simple) {
            return StateRules.scalar(simple.type());
        }
        if (form instanceof CollectionAdapter collection) {
            Map<String, Part> parts = Map.of(StateRules.CONTENT, part(collection.content()));
            return collection.isSet() ? new Node(Kind.SET, "Set", "", parts) : new Node(Kind.LIST, "List", "", parts);
        }
        if (form instanceof MapAdapter map) {
            return new Node(
                    Kind.MAP,
                    "Map",
                    "",
                    Map.of(StateRules.CONTENT, part(map.content()), StateRules.KEY, part(map.key())));
        }
        if (form instanceof EnumAdapter choice) {
            return new Node(Kind.ENUM, choice.type().getSimpleName(), "", named(choice.labels(), form));
        }
        if (form instanceof SealedAdapter union) {
            return new Node(
                    Kind.UNION,
                    union.type().getSimpleName(),
                    StateRules.TAG_FIELD + SealedAdapter.TAG,
                    named(union.labels(), form));
        }
        RecordAdapter record = (RecordAdapter) form;
        Map<String, Part> parts = named(record.labels(), form);
        record.removed().forEach(name -> parts.putIfAbsent(name, Part.of(Role.IGNORED)));
        return new Node(Kind.RECORD, record.type().getSimpleName(), "", parts);
    }

    private Part part(TypeAdapter form) {
        return new Part(Role.PLAIN, add(form), "");
    }

    private Map<String, Part> named(List<Label> labels, TypeAdapter owner) {
        Map<String, Part> parts = new HashMap<>();
        for (Label label :
                labels.stream().sorted(Comparator.comparing(Label::name)).toList()) {
            Part part = owner instanceof EnumAdapter
                    ? Part.of(Role.PLAIN)
                    : part(owner.parts().get(labels.indexOf(label)));
            parts.put(label.name(), part);
            label.aliases().forEach(alias -> parts.put(alias, new Part(Role.ALIAS, part.type(), label.name())));
        }
        return parts;
    }
}
