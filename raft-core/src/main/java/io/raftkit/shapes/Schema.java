package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The structure of a codec's values, as a graph of types. Node 0 is the root. FORMATS.md describes the encoding. */
public record Schema(List<Node> nodes) {
    /** The first byte of an encoded JSON schema. Any change to the encoding needs a new number. */
    public static final int JSON = 1;

    /** The first byte of an encoded protobuf schema. */
    public static final int PROTOBUF = 2;

    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final List<Role> ROLES = List.of(Role.values());

    /** The kinds of types. Their ordinals are stored. */
    public enum Kind {
        OPAQUE,
        SCALAR,
        ENUM,
        RECORD,
        UNION,
        LIST,
        SET,
        MAP
    }

    /** How a decoder treats a {@link Part} of a type, such as a field or an enum constant. The ordinals are stored. */
    public enum Role {
        /** The part is read if it is present. */
        PLAIN,
        /** The part is read, and a value that lacks it is rejected. */
        REQUIRED,
        /** The name is an alias of another part, whose name is in {@link Part#detail}. */
        ALIAS,
        /** The part is skipped, because it is declared as removed. */
        IGNORED,
        /** The part is skipped, because it comes from a getter without a field. */
        DERIVED
    }

    /** A field, subtype, constant or the content of a container; {@code type} is the index of a node, or -1. */
    public record Part(Role role, int type, String detail) {
        /** A {@code Part} without a type, such as an enum constant. */
        public static Part of(Role role) {
            return new Part(role, -1, "");
        }

        /** Whether a reader uses this part instead of skipping it. */
        public boolean isRead() {
            return role != Role.IGNORED && role != Role.DERIVED;
        }
    }

    /** A type. The name is for messages. The meaning of {@code detail} depends on the format and the kind. */
    public record Node(Kind kind, String name, String detail, Map<String, Part> parts) {
        /** A type of which nothing is known. */
        public static final Node OPAQUE = new Node(Kind.OPAQUE, "", "", Map.of());

        /** Sorts the parts by name. */
        public Node {
            parts = Collections.unmodifiableMap(new TreeMap<>(parts));
        }

        /** Whether this type has the named part and does not skip it. */
        public boolean reads(String part) {
            Part found = parts.get(part);
            return found != null && found.isRead();
        }

        /** Whether this type reads the named part, and not as an alias. */
        public boolean hasField(String part) {
            return reads(part) && !has(part, Role.ALIAS);
        }

        /** Whether this protobuf message reserves a number. Its {@code detail} has the ranges, as in "2-3 7-10". */
        public boolean reserves(String field) {
            return Arrays.stream(detail.split(" ", -1))
                    .map(range -> range.split("-", -1))
                    .anyMatch(ends -> ends.length == 2
                            && Integer.parseInt(ends[0]) <= Integer.parseInt(field)
                            && Integer.parseInt(field) < Integer.parseInt(ends[1]));
        }

        /** Whether this type has the named part in the given role. */
        public boolean has(String part, Role role) {
            Part found = parts.get(part);
            return found != null && found.role == role;
        }
    }

    /** Numbers types in the order of their first use. */
    public static final class Builder {
        private final List<Node> nodes = new ArrayList<>();
        private final Map<Object, Integer> indexes = new HashMap<>();

        /**
         * Returns the index of a type, adding the type if it is new. {@code description} is called only once per type,
         * and may refer to the type recursively.
         */
        public int add(Object identity, Supplier<Node> description) {
            Integer known = indexes.putIfAbsent(identity, nodes.size());
            if (known != null) {
                return known;
            }
            int index = nodes.size();
            nodes.add(Node.OPAQUE);
            nodes.set(index, description.get());
            return index;
        }

        /** Returns the schema of the types that were added so far. */
        public Schema build() {
            return new Schema(List.copyOf(nodes));
        }
    }

    /** Decodes the schemas of one format. Caches a few, because every command check needs them. Thread-safe. */
    public static final class Decoder {
        private static final int MAX_KEPT = 16;

        private final int format;
        private final Map<Bytes, Optional<Schema>> kept = new ConcurrentHashMap<>();

        /** Creates a decoder for schemas whose first byte is {@code format}. */
        public Decoder(int format) {
            this.format = format;
        }

        /** Decodes a schema; empty if it is malformed or has another format. */
        public Optional<Schema> decode(Bytes shape) {
            if (kept.size() > MAX_KEPT) {
                kept.clear();
            }
            return kept.computeIfAbsent(shape, each -> Schema.decode(format, each));
        }
    }

    /** The top-level type. */
    public Node root() {
        return nodes.get(0);
    }

    /** The type of the {@link Part} of {@code owner} with this name; {@link Node#OPAQUE} if it is absent or untyped. */
    public Node typeOf(Node owner, String part) {
        Part found = owner.parts.get(part);
        return found == null || found.type < 0 ? Node.OPAQUE : nodes.get(found.type);
    }

    /** A field that a type has lost, and the fields that it has gained. */
    public record Missing(String field, String type, List<String> gained) {
        @Override
        public String toString() {
            return "the field " + field + " of " + type
                    + (gained.isEmpty() ? "" : ", which has gained " + String.join(", ", gained));
        }
    }

    /**
     * Describes the fields of the {@code earlier} schema that the {@code later} one neither writes nor declares as
     * removed; none if the two have different formats.
     */
    public static List<Missing> missingFields(Bytes earlier, Bytes later) {
        List<Missing> missing = new ArrayList<>();
        int format = later.isEmpty() ? JSON : later.at(0);
        decode(format, later)
                .ifPresent(own -> decode(format, earlier)
                        .ifPresent(old -> own.addMissing(own.root(), old, old.root(), new HashSet<>(), missing)));
        return missing;
    }

    private void addMissing(Node now, Schema earlier, Node old, Set<List<Node>> visited, List<Missing> missing) {
        if ((now.kind == Kind.RECORD) != (old.kind == Kind.RECORD) || !visited.add(List.of(old, now))) {
            return;
        }
        for (String name : old.parts.keySet().stream().filter(old::hasField).toList()) {
            if (now.hasField(name)) {
                addMissing(typeOf(now, name), earlier, earlier.typeOf(old, name), visited, missing);
            } else if (now.kind == Kind.RECORD
                    && !now.has(name, Role.IGNORED)
                    && !now.has(name, Role.DERIVED)
                    && !now.reserves(name)) {
                List<String> gained = now.parts.keySet().stream()
                        .filter(each -> now.hasField(each) && !old.hasField(each))
                        .toList();
                missing.add(new Missing(name, now.name, gained));
            }
        }
    }

    /** The stored form. */
    public Bytes encode(int format) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(format);
            out.writeInt(nodes.size());
            for (Node node : nodes) {
                out.writeByte(KINDS.indexOf(node.kind));
                out.writeUTF(node.name);
                out.writeUTF(node.detail);
                out.writeInt(node.parts.size());
                for (Map.Entry<String, Part> part : node.parts.entrySet()) {
                    out.writeUTF(part.getKey());
                    out.writeByte(ROLES.indexOf(part.getValue().role));
                    out.writeInt(part.getValue().type);
                    out.writeUTF(part.getValue().detail);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static Optional<Schema> decode(int format, Bytes shape) {
        try (DataInputStream in = new DataInputStream(shape.asInputStream())) {
            if (in.read() != format) {
                return Optional.empty();
            }
            List<Node> nodes = new ArrayList<>();
            int count = in.readInt();
            do {
                nodes.add(new Node(KINDS.get(in.readByte()), in.readUTF(), in.readUTF(), readParts(in, count)));
            } while (nodes.size() < count);
            return Optional.of(new Schema(nodes));
        } catch (IOException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    private static Map<String, Part> readParts(DataInputStream in, int types) throws IOException {
        Map<String, Part> parts = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            Part part = new Part(ROLES.get(in.readByte()), in.readInt(), in.readUTF());
            Objects.checkIndex(Math.max(0, part.type), types);
            parts.put(name, part);
        }
        return parts;
    }
}
