package io.raftkit.typed;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.Described;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.Schema.Kind;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.shapes.Schema.Part;
import io.raftkit.shapes.Schema.Role;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The schema of protobuf messages. Fields and enum values are keyed by their numbers. The {@code detail} string holds
 * the name, a space and the oneof name for a field; the reserved ranges for a message; and the protobuf type for a
 * scalar.
 */
final class DescribedProtobuf implements Described {
    private static final String CONTENT = "content";

    /** Maps a protobuf type to the wider types that read all its values unchanged. */
    private static final Map<String, Set<String>> WIDER = Map.of(
            "INT32",
            Set.of("INT64"),
            "UINT32",
            Set.of("INT64", "UINT64"),
            "SINT32",
            Set.of("SINT64"),
            "ENUM",
            Set.of("INT32", "INT64"),
            "STRING",
            Set.of("BYTES"));

    private final Schema.Decoder shapes = new Schema.Decoder(Schema.PROTOBUF);
    private final Schema schema;
    private final Bytes shape;

    DescribedProtobuf(Descriptor type) {
        Schema.Builder types = new Schema.Builder();
        message(types, type);
        this.schema = types.build();
        this.shape = schema.encode(Schema.PROTOBUF);
    }

    private int message(Schema.Builder types, Descriptor type) {
        return types.add(type, () -> {
            Map<String, Part> parts = new HashMap<>();
            for (FieldDescriptor field : type.getFields().stream().sorted().toList()) {
                OneofDescriptor oneof = field.getRealContainingOneof();
                parts.put(
                        String.valueOf(field.getNumber()),
                        new Part(
                                field.isRequired() ? Role.REQUIRED : Role.PLAIN,
                                field(types, field),
                                field.getName() + " " + (oneof == null ? "" : oneof.getName())));
            }
            String reserved = type.toProto().getReservedRangeList().stream()
                    .map(range -> range.getStart() + "-" + range.getEnd())
                    .sorted()
                    .collect(Collectors.joining(" "));
            return new Node(Kind.RECORD, type.getName(), reserved, parts);
        });
    }

    private int field(Schema.Builder types, FieldDescriptor field) {
        String name = field.getType().name();
        int single = switch (field.getType()) {
            case GROUP -> -1;
            case MESSAGE -> message(types, field.getMessageType());
            case ENUM -> types.add(field.getEnumType(), () -> constants(field.getEnumType()));
            default -> types.add(name, () -> new Node(Kind.SCALAR, name.toLowerCase(Locale.ROOT), name, Map.of()));
        };
        return field.isRepeated()
                ? types.add(
                        field,
                        () -> new Node(Kind.LIST, "repeated", "", Map.of(CONTENT, new Part(Role.PLAIN, single, ""))))
                : single;
    }

    private static Node constants(EnumDescriptor type) {
        Map<String, Part> parts = new HashMap<>();
        type.getValues()
                .forEach(value -> parts.putIfAbsent(
                        String.valueOf(value.getNumber()), new Part(Role.PLAIN, -1, value.getName() + " ")));
        return new Node(Kind.ENUM, type.getName(), "ENUM", parts);
    }

    private static String nameOf(Part part) {
        return part.detail().substring(0, part.detail().indexOf(' '));
    }

    private static String oneofOf(Part part) {
        return part.detail().substring(part.detail().indexOf(' ') + 1);
    }

    private static String label(Node owner, String number) {
        Part part = owner.parts().get(number);
        return (owner.kind() == Kind.ENUM ? "the constant " : "the field ")
                + (part == null ? number + " of " + owner.name() : owner.name() + "." + nameOf(part));
    }

    /**
     * Classifies an unknown field number: {@code IGNORED_FIELD} if the message reserves it, else {@code LOST_FIELD}.
     */
    private static Change.Kind lossOf(Node message, String field) {
        return message.reserves(field) ? Change.Kind.IGNORED_FIELD : Change.Kind.LOST_FIELD;
    }

    /** Whether a reader drops this number even if a oneof is not set: see {@link ProtobufCodec}. */
    private static boolean drops(Node message, String number) {
        Set<String> oneofs = message.parts().values().stream()
                .map(DescribedProtobuf::oneofOf)
                .collect(Collectors.toSet());
        return message.reserves(number) && (oneofs.size() > 1 || oneofs.contains(""));
    }

    @Override
    public Bytes shape() {
        return shape;
    }

    @Override
    public List<Change> changesSince(Bytes recorded) {
        return shapes.decode(recorded)
                .map(earlier -> List.copyOf(new Comparison(earlier).changes))
                .orElse(List.of());
    }

    @Override
    public Optional<Change> lossAt(Bytes value, Bytes shapeOfReader) {
        return shapes.decode(shapeOfReader).flatMap(reader -> new Losses(reader, value).gravest());
    }

    private final class Comparison {
        private final Schema earlier;
        private final Set<List<Node>> visited = new HashSet<>();
        private final Set<Change> changes = new LinkedHashSet<>();

        Comparison(Schema earlier) {
            this.earlier = earlier;
            compare(earlier.root(), schema.root(), "the message");
        }

        private void compare(Node old, Node now, String place) {
            if (old.kind() != now.kind() || (now.kind() == Kind.SCALAR && !old.equals(now))) {
                changes.add(
                        WIDER.getOrDefault(old.detail(), Set.of()).contains(now.detail())
                                ? new Change(
                                        Change.Kind.ADDITION, place + " as " + now.name() + " instead of " + old.name())
                                : new Change(
                                        Change.Kind.CONFLICT,
                                        place + " has changed its type from " + old.name() + " to " + now.name()
                                                + ". Keep the type, and add a field with another number"));
            } else if (now.kind() == Kind.LIST) {
                compare(earlier.typeOf(old, CONTENT), schema.typeOf(now, CONTENT), place);
            } else if (visited.add(List.of(old, now))) {
                compareParts(old, now);
            }
        }

        private void compareParts(Node old, Node now) {
            Map<String, String> formerOneofs = new HashMap<>();
            now.parts().forEach((number, part) -> {
                String place = label(now, number);
                if (part.role() == Role.REQUIRED && !old.has(number, Role.REQUIRED)) {
                    changes.add(new Change(Change.Kind.LOST_VALUE, "a value without " + place));
                }
                Part before = old.parts().get(number);
                if (before == null) {
                    changes.add(new Change(Change.Kind.ADDITION, place));
                    return;
                }
                compare(earlier.typeOf(old, number), schema.typeOf(now, number), place);
                String former = oneofOf(before).isEmpty() ? number : oneofOf(before);
                if (!oneofOf(part).isEmpty()
                        && !former.equals(formerOneofs.computeIfAbsent(oneofOf(part), any -> former))) {
                    changes.add(new Change(
                            Change.Kind.CONFLICT,
                            place + " now shares a oneof with a field that old messages may have too."
                                    + " Keep it outside, and add a field with another number"));
                }
            });
            old.parts().forEach((number, part) -> {
                if (!now.reads(number)) {
                    changes.add(lost(old, now, number, part));
                }
            });
        }

        private static Change lost(Node old, Node now, String number, Part part) {
            boolean isCase = !oneofOf(part).isEmpty()
                    && now.parts().values().stream()
                            .anyMatch(each -> !oneofOf(each).isEmpty());
            if (isCase && drops(now, number)) {
                return new Change(
                        Change.Kind.CONFLICT,
                        label(old, number) + " is a case of a oneof, and a reserved number would read as no case."
                                + " Keep the field, and declare it as deprecated");
            }
            Change.Kind kind = now.kind() == Kind.ENUM || isCase ? Change.Kind.LOST_VALUE : lossOf(now, number);
            if (kind == Change.Kind.LOST_FIELD
                    && now.parts().entrySet().stream()
                            .anyMatch(each -> !old.reads(each.getKey())
                                    && nameOf(each.getValue()).equals(nameOf(part)))) {
                return new Change(
                        Change.Kind.CONFLICT,
                        label(old, number) + " has another number. Give it " + number
                                + " again, or if it was removed, declare \"reserved " + number + "\"");
            }
            return new Change(kind, label(old, number));
        }
    }

    /** Scans an encoded message for data that this node's schema can read, but the reader's schema would lose. */
    private final class Losses {
        private final Schema reader;
        private final CodedInputStream in;
        private final Set<Change> found = new LinkedHashSet<>();

        Losses(Schema reader, Bytes value) {
            this.reader = reader;
            this.in = CodedInputStream.newInstance(value.toByteArray());
        }

        Optional<Change> gravest() {
            try {
                message(reader.root(), schema.root(), 1);
            } catch (IOException e) {
                lose("bytes that are not a valid " + schema.root().name());
            }
            return found.stream().max(Comparator.comparing(Change::kind));
        }

        private void message(Node type, Node mine, int depth) throws IOException {
            if (depth > ProtobufCodec.MAX_DEPTH) {
                throw new IOException("too deep");
            }
            Node named = mine.kind() == Kind.RECORD ? mine : type;
            Set<String> present = new HashSet<>(); // the numbers of fields, and the names of oneofs
            String possibleCase = null;
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                String number = String.valueOf(WireFormat.getTagFieldNumber(tag));
                Part part = type.parts().get(number);
                if (part == null) {
                    String unknown = label(named, number);
                    possibleCase = drops(type, number) ? possibleCase : unknown;
                    if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
                        throw new IOException("an unknown group");
                    }
                    found.add(new Change(lossOf(type, number), unknown));
                    in.skipField(tag);
                } else {
                    present.addAll(List.of(number, oneofOf(part)));
                    field(
                            new Slot(reader.typeOf(type, number), schema.typeOf(mine, number), label(named, number)),
                            tag,
                            depth);
                }
            }
            for (Map.Entry<String, Part> part : type.parts().entrySet()) {
                String oneof = oneofOf(part.getValue());
                if (possibleCase != null && !oneof.isEmpty() && !present.contains(oneof)) {
                    lose(possibleCase);
                } else if (part.getValue().role() == Role.REQUIRED && !present.contains(part.getKey())) {
                    lose("a value without " + label(named, part.getKey()));
                }
            }
        }

        /**
         * A field's type in the reader's schema, its type in this node's schema ({@code mine}), and its label in
         * messages.
         */
        private record Slot(Node type, Node mine, String place) {}

        private void field(Slot slot, int tag, int depth) throws IOException {
            int wireType = WireFormat.getTagWireType(tag);
            boolean isRepeated = slot.type.kind() == Kind.LIST;
            Slot single = isRepeated
                    ? new Slot(reader.typeOf(slot.type, CONTENT), schema.typeOf(slot.mine, CONTENT), slot.place)
                    : slot;
            int expected = switch (single.type.kind()) {
                case RECORD -> WireFormat.WIRETYPE_LENGTH_DELIMITED;
                case SCALAR, ENUM ->
                    WireFormat.FieldType.valueOf(single.type.detail()).getWireType();
                default -> WireFormat.WIRETYPE_START_GROUP;
            };
            if (wireType == expected) {
                value(single, tag, depth);
            } else if (isRepeated && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) { // packed encoding
                int outer = in.pushLimit(in.readRawVarint32());
                while (!in.isAtEnd()) {
                    value(single, tag - wireType + expected, depth);
                }
                in.popLimit(outer);
            } else {
                throw new IOException("another wire type");
            }
        }

        private void value(Slot slot, int tag, int depth) throws IOException {
            if (slot.type.kind() == Kind.RECORD) {
                int outer = in.pushLimit(in.readRawVarint32());
                message(slot.type, slot.mine, depth + 1);
                in.popLimit(outer);
            } else if (slot.type.kind() == Kind.ENUM && slot.mine.kind() == Kind.ENUM) {
                String number = String.valueOf(in.readEnum());
                if (!slot.type.reads(number)) {
                    lose(label(slot.mine, number));
                }
            } else if (slot.type.equals(slot.mine)) {
                in.skipField(tag);
            } else if (!holdsNext(slot.type, tag)) {
                lose(slot.place + " beyond the type " + slot.type.name());
            }
        }

        private boolean holdsNext(Node type, int tag) throws IOException {
            return switch (type.detail()) {
                case "INT32" -> (in.readInt64() - Integer.MIN_VALUE) >>> Integer.SIZE == 0;
                case "UINT32", "SINT32" -> in.readInt64() >>> Integer.SIZE == 0;
                case "ENUM" -> type.reads(String.valueOf(in.readInt64()));
                case "STRING" -> in.readBytes().isValidUtf8();
                default -> in.skipField(tag);
            };
        }

        private void lose(String text) {
            found.add(new Change(Change.Kind.LOST_VALUE, text));
        }
    }
}
