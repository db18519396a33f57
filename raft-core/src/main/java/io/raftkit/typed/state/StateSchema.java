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

/** Builds the schema of a {@link TypeAdapter}. The order of declarations in the source does not matter. */
final class StateSchema {
    private final Schema.Builder types = new Schema.Builder();

    private StateSchema() {}

    static Schema of(TypeAdapter root) {
        StateSchema schema = new StateSchema();
        schema.add(root);
        return schema.types.build();
    }

    private int add(TypeAdapter adapter) {
        return adapter instanceof OptionalAdapter optional
                ? add(optional.content())
                : types.add(adapter, () -> describe(adapter));
    }

    private Node describe(TypeAdapter adapter) {
        return switch (adapter) {
            case OptionalAdapter optional -> describe(optional.content());
            case SimpleAdapter simple -> StateRules.scalar(simple.type());
            case CollectionAdapter collection -> {
                Map<String, Part> parts = Map.of(StateRules.CONTENT, part(collection.content()));
                yield collection.isSet()
                        ? new Node(Kind.SET, "Set", "", parts)
                        : new Node(Kind.LIST, "List", "", parts);
            }
            case MapAdapter map ->
                new Node(
                        Kind.MAP,
                        "Map",
                        "",
                        Map.of(StateRules.CONTENT, part(map.content()), StateRules.KEY, part(map.key())));
            case EnumAdapter choice ->
                new Node(Kind.ENUM, choice.type().getSimpleName(), "", named(choice.labels(), adapter));
            case SealedAdapter union ->
                new Node(
                        Kind.UNION,
                        union.type().getSimpleName(),
                        StateRules.TAG_FIELD + SealedAdapter.TAG,
                        named(union.labels(), adapter));
            case RecordAdapter record -> {
                Map<String, Part> parts = named(record.labels(), adapter);
                record.removed().forEach(name -> parts.putIfAbsent(name, Part.of(Role.IGNORED)));
                yield new Node(Kind.RECORD, record.type().getSimpleName(), "", parts);
            }
        };
    }

    private Part part(TypeAdapter adapter) {
        return new Part(Role.PLAIN, add(adapter), "");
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
