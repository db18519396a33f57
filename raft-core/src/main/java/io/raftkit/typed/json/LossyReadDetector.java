package io.raftkit.typed.json;

import io.raftkit.shapes.Change;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.Schema.Kind;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.shapes.Schema.Part;
import io.raftkit.shapes.Schema.Role;
import io.raftkit.typed.json.Tree.Token;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the data that is lost when a JSON value is decoded with the schema {@code reader}, which may belong to
 * another version of the application. A conversion such as 5.99 to 5, or null to 0, is not reported if this node's
 * schema, {@code own}, makes it too.
 */
final class LossyReadDetector {
    /** Limits the length of names in messages, because they come from the input and are sent to the client. */
    private static final int MAX_NAME_CHARS = 100;

    private final Schema reader;
    private final Schema own;
    private final Set<Change> found = new LinkedHashSet<>();
    private final Set<String> fractions = new LinkedHashSet<>();
    private final Map<SnapshotFields.Unknown, List<Tree>> unknown = new LinkedHashMap<>();
    private final IdentityHashMap<Node, Set<String>> seen = new IdentityHashMap<>();

    LossyReadDetector(Tree value, Schema reader, Schema own) {
        this.reader = reader;
        this.own = own;
        visit(value, reader.root(), own.root(), "the value");
    }

    Set<Change> found() {
        return found;
    }

    /** The fields in which both the reader's and this node's schema truncate a fraction to an integer. */
    Set<String> fractions() {
        return fractions;
    }

    Set<SnapshotFields.Unknown> unknown() {
        return unknown.keySet();
    }

    List<Tree> valuesOf(SnapshotFields.Unknown field) {
        return unknown.getOrDefault(field, List.of());
    }

    /** Whether any JSON object of this type in the examined value has the field. */
    boolean hasSeen(Node type, String field) {
        return seen.getOrDefault(type, Set.of()).contains(field);
    }

    private void visit(Tree value, Node type, Node mine, String place) {
        if (value.token() == Token.NULL) {
            absent(type, mine, place);
            return;
        }
        boolean fits = switch (type.kind()) {
            case OPAQUE -> true;
            case SCALAR -> scalar(value, type, mine, place);
            case ENUM -> constant(value, type, mine);
            case RECORD -> fields(value, type, mine, -1);
            case UNION -> subtype(value, type, mine, place);
            case LIST, SET, MAP -> contents(value, type, mine, place);
        };
        if (!fits) {
            add(Change.Kind.LOST_VALUE, place + " beyond the type " + type.name());
        }
    }

    private void absent(Node type, Node mine, String place) {
        if (ScalarTypes.isPrimitive(type) && mine.kind() == Kind.SCALAR && !ScalarTypes.isPrimitive(mine)) {
            add(Change.Kind.LOST_VALUE, "null in " + place);
        }
    }

    private boolean scalar(Tree value, Node type, Node mine, String place) {
        if (!value.isScalar()) {
            return type.detail().equals(mine.detail()); // a mapper may write dates as arrays
        }
        if (ScalarTypes.isWhole(type) && ScalarTypes.hasFraction(value)) {
            if (!ScalarTypes.isWhole(mine)) {
                return false;
            }
            fractions.add(place);
        }
        return ScalarTypes.isInRange(type, value);
    }

    private boolean constant(Tree value, Node type, Node mine) {
        if (value.isScalar() && !type.reads(value.text())) {
            // If this node declares the field as a string, the text is application data and must not be quoted.
            add(
                    Change.Kind.LOST_VALUE,
                    mine.kind() == Kind.ENUM ? part(type, mine, value.text()) : "a constant of " + type.name());
        }
        return value.isScalar();
    }

    private boolean contents(Tree value, Node type, Node mine, String place) {
        if (value.token() != (type.kind() == Kind.MAP ? Token.OBJECT : Token.ARRAY)) {
            return false;
        }
        for (String part : type.parts().keySet()) {
            for (Tree child : value.children()) {
                visit(
                        part.equals(SchemaAnalysis.KEY) ? child.key() : child,
                        reader.typeOf(type, part),
                        own.typeOf(mine, part),
                        place);
            }
        }
        return type.kind() != Kind.SET
                || mine.kind() != Kind.LIST
                || new HashSet<>(value.children()).size() == value.children().size();
    }

    /** {@code tag} is the index of the child that names the subtype, or -1. */
    private boolean fields(Tree value, Node type, Node mine, int tag) {
        if (value.token() != Token.OBJECT) {
            return value.isScalar() && type.detail().equals(SchemaAnalysis.CONVERTS);
        }
        Set<String> present = new HashSet<>();
        for (int i = 0; i < value.children().size(); i++) {
            Tree child = value.children().get(i);
            Part part = type.parts().get(child.name());
            present.add(part != null && part.role() == Role.ALIAS ? part.detail() : child.name());
            if (i != tag) {
                field(child, type, mine);
                if (part == null && child.token() != Token.NULL) {
                    var field = new SnapshotFields.Unknown(type, child.name(), child.isEmpty());
                    unknown.computeIfAbsent(field, any -> new ArrayList<>()).add(child);
                }
            }
        }
        seen.computeIfAbsent(type, any -> new HashSet<>()).addAll(present);
        type.parts().forEach((name, part) -> {
            if (part.role() == Role.REQUIRED && !present.contains(name)) {
                add(Change.Kind.LOST_VALUE, "a value without " + part(type, mine, name));
            } else if (part.role() == Role.PLAIN && !present.contains(name)) {
                absent(reader.typeOf(type, name), own.typeOf(mine, name), part(type, mine, name));
            }
        });
        return true;
    }

    private void field(Tree value, Node type, Node mine) {
        String name = value.name();
        String place = part(type, mine, name);
        if (type.reads(name)) {
            visit(value, reader.typeOf(type, name), own.typeOf(mine, name), place);
        } else if (value.token() != Token.NULL && (mine.reads(name) || !type.has(name, Role.DERIVED))) {
            add(type.parts().containsKey(name) ? Change.Kind.IGNORED_FIELD : Change.Kind.LOST_FIELD, place);
        }
    }

    private boolean subtype(Tree value, Node type, Node mine, String place) {
        List<Tree> children = value.children();
        int index = -1;
        String tag;
        Tree content = value;
        // A ["tag", value] pair. Jackson also uses it for a subtype whose value is not a JSON object.
        if (value.token() == Token.ARRAY && children.size() == 2) {
            tag = children.get(0).text();
            content = children.get(1);
        } else if (type.detail().startsWith(SchemaAnalysis.TAG_FIELD)) {
            index = children.stream()
                    .map(Tree::name)
                    .toList()
                    .indexOf(type.detail().substring(SchemaAnalysis.TAG_FIELD.length()));
            if (index < 0) {
                return false;
            }
            tag = children.get(index).text();
        } else if (children.size() == 1) {
            content = children.get(0);
            tag = content.name();
        } else {
            return false;
        }
        Node subtype = reader.typeOf(type, tag);
        if (!type.reads(tag)) {
            add(Change.Kind.LOST_VALUE, part(type, mine, tag));
        } else if (subtype.kind() == Kind.RECORD) {
            return fields(content, subtype, own.typeOf(mine, tag), index);
        } else if (index < 0) {
            visit(content, subtype, own.typeOf(mine, tag), place);
        }
        return true;
    }

    private static String part(Node type, Node mine, String name) {
        return Comparison.part(
                mine.kind() == type.kind() ? mine : type, name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)));
    }

    private void add(Change.Kind kind, String text) {
        found.add(new Change(kind, text));
    }
}
