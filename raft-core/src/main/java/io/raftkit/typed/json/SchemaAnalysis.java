package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.Schema.Kind;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.shapes.Schema.Part;
import io.raftkit.shapes.Schema.Role;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives the schema that a mapper reads. A type whose JSON structure cannot be determined is marked as opaque. */
final class SchemaAnalysis {
    /** The names of a container's parts in the schema: its elements or values, and the keys of a map. */
    static final String CONTENT = "content";

    static final String KEY = "key";

    /** The prefix of a union's {@code detail} if the subtype tag is a JSON field. The field's name follows. */
    static final String TAG_FIELD = "field ";

    /** The {@code detail} value of a record's schema node if a string or a number can also be read as that record. */
    static final String CONVERTS = "converts";

    /** The {@code detail} value of a field's {@link Part} if the field is omitted from the JSON while it is unset. */
    static final String SPARSE = "sparse";

    private final Schema.Builder types = new Schema.Builder();
    private final Mapper mapper;
    private final Function<Class<?>, Set<String>> written;
    private final BiConsumer<Node, Class<?>> records;

    private interface Description {
        Node get() throws JsonFailure;
    }

    private SchemaAnalysis(Mapper mapper, Function<Class<?>, Set<String>> written, BiConsumer<Node, Class<?>> records) {
        this.mapper = mapper;
        this.records = records;
        this.written = written;
    }

    /**
     * Derives the schema of a type.
     *
     * @param written returns the JSON field names that the mapper writes for a class without {@link Additions}
     * @param records receives each record of the schema with its class
     */
    static Schema of(
            Type type, Mapper mapper, Function<Class<?>, Set<String>> written, BiConsumer<Node, Class<?>> records) {
        SchemaAnalysis analysis = new SchemaAnalysis(mapper, written, records);
        analysis.declared(mapper.shape(type));
        return analysis.types.build();
    }

    private int add(String identity, Description description) {
        return types.add(identity, () -> {
            try {
                return description.get();
            } catch (JsonFailure | RuntimeException | LinkageError e) {
                return Node.OPAQUE; // Jackson refuses the type, which does no harm while no value has it
            }
        });
    }

    private int declared(@Nullable Shape shape) {
        if (shape == null) {
            return -1;
        }
        if (shape.raw() == Optional.class || shape.raw() == AtomicReference.class) {
            return declared(shape.content());
        }
        return add(shape.name(), () -> shape.isTagged() ? union(shape) : untagged(shape));
    }

    private Node untagged(Shape shape) throws JsonFailure {
        if (shape.hasOwnFormat()) {
            return Node.OPAQUE;
        }
        Node scalar = ScalarTypes.describe(shape.raw());
        if (scalar != null) {
            return scalar;
        }
        return switch (shape.kind()) {
            case CONTAINER -> container(shape);
            case FIELDS -> fields(shape);
            case OTHER -> shape.raw().isEnum() ? constants(shape.raw()) : Node.OPAQUE;
            case ABSTRACT, OPAQUE -> Node.OPAQUE;
        };
    }

    private Node container(Shape shape) throws JsonFailure {
        Class<?> raw = shape.raw();
        Part content = new Part(Role.PLAIN, declared(shape.content()), "");
        if (Map.class.isAssignableFrom(raw)) {
            Part key = new Part(Role.PLAIN, declared(shape.key()), "");
            return new Node(Kind.MAP, "Map", "", Map.of(KEY, key, CONTENT, content));
        }
        if (Set.class.isAssignableFrom(raw)) {
            return new Node(Kind.SET, "Set", "", Map.of(CONTENT, content));
        }
        return raw.isArray() || Collection.class.isAssignableFrom(raw)
                ? new Node(Kind.LIST, "List", "", Map.of(CONTENT, content))
                : Node.OPAQUE;
    }

    private Node fields(Shape shape) throws JsonFailure {
        Map<String, Part> parts = new HashMap<>();
        shape.ignoredNames().forEach(name -> parts.put(name, Part.of(Role.IGNORED)));
        written.apply(shape.raw()).forEach(name -> parts.put(name, Part.of(Role.DERIVED)));
        shape.removedNames().forEach(name -> parts.put(name, Part.of(Role.IGNORED)));
        Map<String, Part> fields = new HashMap<>();
        new TreeMap<>(shape.properties()).forEach((name, field) -> {
            int type = declared(field.type());
            field.aliases().forEach(alias -> parts.put(alias, new Part(Role.ALIAS, type, name)));
            fields.put(
                    name,
                    new Part(field.isRequired() ? Role.REQUIRED : Role.PLAIN, type, field.isSparse() ? SPARSE : ""));
        });
        parts.putAll(fields);
        Node node = new Node(Kind.RECORD, shape.raw().getSimpleName(), shape.readsScalars() ? CONVERTS : "", parts);
        records.accept(node, shape.raw());
        return node;
    }

    private Node constants(Class<?> type) throws JsonFailure {
        Map<String, JsonAlias> aliases = new HashMap<>();
        for (Field field : type.getDeclaredFields()) {
            aliases.put(field.getName(), field.getAnnotation(JsonAlias.class));
        }
        Map<String, Part> parts = new HashMap<>();
        for (Object constant : type.getEnumConstants()) {
            Tree name = mapper.parse(mapper.write(type, constant));
            if (!name.isScalar()) {
                return Node.OPAQUE;
            }
            parts.put(name.text(), Part.of(Role.PLAIN));
            JsonAlias alias = aliases.get(((Enum<?>) constant).name());
            for (String other : alias == null ? new String[0] : alias.value()) {
                parts.putIfAbsent(other, new Part(Role.ALIAS, -1, name.text()));
            }
        }
        return new Node(Kind.ENUM, type.getSimpleName(), "", parts);
    }

    private Node union(Shape shape) throws JsonFailure {
        String tagging = shape.tagging();
        if (tagging == null || shape.hasOwnFormat()) {
            return Node.OPAQUE;
        }
        Map<String, Class<?>> byTag = new TreeMap<>(shape.namedSubtypes());
        for (Class<?> subtype : shape.subtypes()) {
            byTag.put(String.valueOf(shape.tag(subtype)), subtype);
        }
        Map<String, Part> parts = new HashMap<>();
        byTag.forEach((tag, raw) -> {
            if (shape.raw().isAssignableFrom(raw) && (raw.isEnum() || !Modifier.isAbstract(raw.getModifiers()))) {
                Shape subtype = shape.subtype(raw);
                parts.put(tag, new Part(Role.PLAIN, add("untagged " + subtype.name(), () -> untagged(subtype)), ""));
            }
        });
        return new Node(Kind.UNION, shape.raw().getSimpleName(), tagging, parts);
    }
}
