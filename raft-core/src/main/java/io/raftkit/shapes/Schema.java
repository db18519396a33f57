package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The shape of a codec's values as a graph of types. The first is the root. FORMATS.md has the encoding. */
public record Schema(List<Node> nodes) {
    /** The first byte of a shape of JSON. A changed encoding takes a new number. */
    public static final int JSON = 1;

    /** The first byte of a shape of protobuf messages. */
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

    /** What a reader does with a name. The ordinals are stored. */
    public enum Role {
        /** Reads it. */
        PLAIN,
        /** Reads it, and refuses a value without it. */
        REQUIRED,
        /** Reads it as the part that the detail names. */
        ALIAS,
        /** Skips it, because it is declared as removed. */
        IGNORED,
        /** Skips it, because it is a getter without a field. */
        DERIVED
    }

    /** A field, subtype, constant or the content of a container; {@code type} is the index of a node, or -1. */
    public record Part(Role role, int type, String detail) {
        /** A part without a type. */
        public static Part of(Role role) {
            return new Part(role, -1, "");
        }

        /** Whether a reader takes its value. */
        public boolean isRead() {
            return role != Role.IGNORED && role != Role.DERIVED;
        }
    }

    /** A type. Its name serves only messages; the meaning of its detail depends on format and kind. */
    public record Node(Kind kind, String name, String detail, Map<String, Part> parts) {
        /** A type of which nothing is known. */
        public static final Node OPAQUE = new Node(Kind.OPAQUE, "", "", Map.of());

        /** Sorts the parts by name. */
        public Node {
            parts = Collections.unmodifiableMap(new TreeMap<>(parts));
        }

        /** Whether a reader takes the value with this name. */
        public boolean reads(String part) {
            Part found = parts.get(part);
            return found != null && found.isRead();
        }

        /** Whether it has the part in this role. */
        public boolean has(String part, Role role) {
            Part found = parts.get(part);
            return found != null && found.role == role;
        }
    }

    /** Numbers types in the order of their first use. */
    public static final class Builder {
        private final List<Node> nodes = new ArrayList<>();
        private final Map<Object, Integer> indexes = new HashMap<>();

        /** The index of a type. Its description is asked for once, and may refer to the type itself. */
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

        /** The types so far. */
        public Schema build() {
            return new Schema(List.copyOf(nodes));
        }
    }

    /** Decodes the shapes of one format. Keeps the last few, which are asked for with each command. Thread-safe. */
    public static final class Decoder {
        private static final int MAX_KEPT = 16;

        private final int format;
        private final Map<Bytes, Optional<Schema>> kept = new ConcurrentHashMap<>();

        /** For shapes that begin with this byte. */
        public Decoder(int format) {
            this.format = format;
        }

        /** Empty for another format. */
        public Optional<Schema> decode(Bytes shape) {
            if (kept.size() > MAX_KEPT) {
                kept.clear();
            }
            return kept.computeIfAbsent(shape, each -> Schema.decode(format, each));
        }
    }

    /** The type of whole values. */
    public Node root() {
        return nodes.get(0);
    }

    /** The type of a part; opaque if there is none. */
    public Node typeOf(Node owner, String part) {
        Part found = owner.parts.get(part);
        return found == null || found.type < 0 ? Node.OPAQUE : nodes.get(found.type);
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
