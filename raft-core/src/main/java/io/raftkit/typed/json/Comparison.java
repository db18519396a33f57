package io.raftkit.typed.json;

import io.raftkit.shapes.Change;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.Schema.Kind;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.shapes.Schema.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Compares two JSON schemas, and lists the changes that affect reading old values with the newer schema. */
final class Comparison {
    private static final String ROOT = "the value";

    private final Schema earlier;
    private final Schema later;
    private final boolean isState;
    private final Set<List<Node>> visited = new HashSet<>();
    private final Set<Change> changes = new LinkedHashSet<>();

    private Comparison(Schema earlier, Schema later, boolean isState) {
        this.isState = isState;
        this.earlier = earlier;
        this.later = later;
    }

    static List<Change> of(Schema earlier, Schema later) {
        return of(earlier, later, false);
    }

    static List<Change> of(Schema earlier, Schema later, boolean isState) {
        Comparison comparison = new Comparison(earlier, later, isState);
        comparison.compare(earlier.root(), later.root(), ROOT);
        return List.copyOf(comparison.changes);
    }

    /** Describes a field, subtype or constant for an error message. */
    static String part(Node owner, String name) {
        return switch (owner.kind()) {
            case UNION -> "the type " + name + " of " + owner.name();
            case ENUM -> "the constant " + owner.name() + "." + name;
            default -> "the field " + owner.name() + "." + name;
        };
    }

    /** Builds the message for a field that appears to have been renamed. */
    static String rename(String owner, String lost, List<String> gained) {
        return "the field " + owner + "." + lost + " is gone, and " + owner + " has gained " + String.join(", ", gained)
                + ". If it was renamed, put @JsonProperty(\"" + lost + "\") on the new field. @JsonAlias(\"" + lost
                + "\") also reads the old name, but commands with the new name are then refused during the upgrade."
                + " If it was removed, put @JsonIgnoreProperties(\"" + lost + "\") on " + owner;
    }

    private void compare(Node old, Node now, String place) {
        if (old.kind() == Kind.OPAQUE || now.kind() == Kind.OPAQUE) {
            return;
        }
        if (old.kind() == now.kind()
                && (now.kind() == Kind.RECORD || old.detail().equals(now.detail()))) {
            compareParts(old, now, place);
        } else if (isWider(old, now)) {
            add(Change.Kind.ADDITION, place + " as " + now.name() + " instead of " + old.name());
            if (now.kind() == Kind.LIST) {
                compareParts(old, now, place);
            }
        } else {
            retyped(old, now, place);
        }
    }

    private static boolean isWider(Node old, Node now) {
        return switch (now.kind()) {
            case SCALAR -> ScalarTypes.includes(now, old);
            case LIST -> old.kind() == Kind.SET;
            case RECORD -> now.detail().equals(SchemaAnalysis.CONVERTS) && old.kind() == Kind.SCALAR;
            default -> false;
        };
    }

    private void retyped(Node old, Node now, String place) {
        String remedy = isState && place.equals(ROOT) && now.kind() == Kind.RECORD
                ? "Put @WholeStateBefore on the field of " + now.name() + " that holds the old state"
                : "Keep the type and add a field with another name"
                        + (isState ? "" : ", or convert old values with @JsonDeserialize");
        add(
                Change.Kind.CONFLICT,
                place + " has changed its type from " + label(old) + " to " + label(now)
                        + ", which cannot read all old values unchanged. " + remedy);
    }

    private static String label(Node type) {
        return type.kind() == Kind.UNION ? type.name() + " (tagged by " + type.detail() + ")" : type.name();
    }

    private void compareParts(Node old, Node now, String place) {
        if (!visited.add(List.of(old, now))) {
            return;
        }
        switch (now.kind()) {
            case RECORD, UNION, ENUM -> compareNames(old, now);
            default -> {
                now.parts()
                        .keySet()
                        .forEach(name -> compare(
                                earlier.typeOf(old, name), later.typeOf(now, name), "the " + name + " of " + place));
                visited.remove(List.of(old, now)); // another field may have the same collection type
            }
        }
    }

    private void compareNames(Node old, Node now) {
        List<String> gained = new ArrayList<>();
        now.parts().forEach((name, part) -> {
            if (part.isRead() && !old.reads(name)) {
                add(Change.Kind.ADDITION, part(now, name));
            }
            List<String> names = namesOf(now, name);
            if (now.hasField(name) && names.stream().noneMatch(each -> old.hasField(each))) {
                gained.add(name);
            }
            if (isState
                    && now.kind() == Kind.RECORD
                    && names.stream().filter(each -> old.hasField(each)).count() > 1) {
                add(
                        Change.Kind.CONFLICT,
                        part(now, name) + " would read several stored fields: " + names + ". Remove its @JsonAlias");
            }
            if (part.role() == Role.REQUIRED && names.stream().noneMatch(each -> old.has(each, Role.REQUIRED))) {
                add(Change.Kind.LOST_VALUE, "a value without " + part(now, name));
            }
        });
        old.parts().forEach((name, part) -> {
            Node from = earlier.typeOf(old, name);
            Node to = later.typeOf(now, name);
            if (part.role() == Role.ALIAS && !now.reads(name)) {
                add(Change.Kind.LOST_VALUE, part(now, name)); // no field, so there is no removal to declare
            } else if (part.isRead() && !now.reads(name)) {
                lost(now, name, gained);
            } else if (part.detail().equals(SchemaAnalysis.SPARSE)
                    && ScalarTypes.isPrimitive(from)
                    && to.kind() == Kind.SCALAR
                    && !ScalarTypes.isPrimitive(to)) {
                // The old version omitted the field when it was 0. The new type is nullable, and would read null.
                retyped(from, to, part(now, name));
            } else {
                compare(from, to, part(now, name));
            }
        });
    }

    /** The name of a field and its aliases. */
    private static List<String> namesOf(Node owner, String field) {
        List<String> names = new ArrayList<>(List.of(field));
        owner.parts().forEach((name, part) -> {
            if (part.role() == Role.ALIAS && part.detail().equals(field)) {
                names.add(name);
            }
        });
        return names;
    }

    private void lost(Node now, String name, List<String> gained) {
        if (now.kind() != Kind.RECORD && isState && !gained.isEmpty()) {
            add(
                    Change.Kind.CONFLICT,
                    part(now, name) + " is gone, and " + now.name() + " has gained " + String.join(", ", gained)
                            + ". If it was renamed, put @" + (now.kind() == Kind.ENUM ? "JsonProperty" : "JsonTypeName")
                            + "(\"" + name
                            + "\") on the new one. Otherwise keep it, and remove it in a later version");
        } else if (now.kind() != Kind.RECORD) {
            add(Change.Kind.LOST_VALUE, part(now, name));
        } else if (now.has(name, Role.IGNORED)) {
            add(Change.Kind.IGNORED_FIELD, part(now, name));
        } else if (gained.isEmpty()) {
            add(Change.Kind.LOST_FIELD, part(now, name));
        } else {
            add(Change.Kind.CONFLICT, rename(now.name(), name, gained));
        }
    }

    private void add(Change.Kind kind, String text) {
        changes.add(new Change(kind, text));
    }
}
