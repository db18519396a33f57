package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftkit.typed.json.Shape.Kind;
import io.raftkit.typed.json.Shape.Part;
import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.Month;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the rules for types to all that a value can contain, and finds where {@link Inspection} must look. */
final class TypeRules {
    /** A field of a class. {@code place} names it in messages. */
    record Link(String place, Part part, Slot slot) {}

    /** A declared type. Only {@link #actual} and {@link #isExact} change after {@link TypeRules#slot} has returned. */
    static final class Slot {
        final Shape shape;
        final List<Link> links = new ArrayList<>();
        final List<Slot> subtypes = new ArrayList<>();
        final Map<Class<?>, Slot> actual = new ConcurrentHashMap<>();

        @Nullable
        Slot content;

        /** The reason to refuse every value of this class. */
        @Nullable
        String objection;

        /** Whether a value can have a class that the JSON does not name. */
        boolean isOpen;

        boolean isTagged;
        private @Nullable Boolean isExact;

        Slot(Shape shape) {
            this.shape = shape;
        }

        /** Whether the type alone proves that each value arrives unchanged, and in a fixed order. */
        boolean isExact() {
            Boolean known = isExact;
            if (known == null) {
                known = isExact(new HashSet<>());
                isExact = known;
            }
            return known;
        }

        private boolean isExact(Set<Slot> visited) {
            boolean hasOrder = !isCollection(shape) || List.class.isAssignableFrom(shape.raw());
            return !visited.add(this)
                    || (objection == null
                            && !isOpen
                            && hasOrder
                            && (content == null || content.isExact(visited))
                            && subtypes.stream().allMatch(each -> each.isExact(visited))
                            && links.stream().allMatch(each -> each.slot().isExact(visited)));
        }
    }

    private final Mapper mapper;
    private final Additions additions;
    private final @Nullable Portability portability;
    private final Map<Shape, Slot> slots = new HashMap<>();
    private final List<String> misreadings = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();

    final Slot root;
    final Slot untyped;

    /** The reason to refuse the type for any use: an ignored annotation, or JSON that depends on the Jackson. */
    final @Nullable String misreading;

    /** The reason to refuse the type for commands, queries, results and events. */
    final @Nullable String objection;

    TypeRules(Type type, Mapper mapper, Additions additions, boolean isStandard) {
        this.mapper = mapper;
        this.additions = additions;
        this.portability = isStandard ? new Portability(mapper) : null;
        Shape shape = mapper.shape(type);
        if (isStandard && shape.raw().isSealed() && !obeysTags(shape)) {
            misreadings.add("the default mapper writes the simple name of a subtype in the field \"type\", and ignores"
                    + " the @JsonTypeInfo of " + shape.raw().getName() + ". If it has written your stored data,"
                    + " delete the annotation. Otherwise pass a mapper");
        }
        this.root = slot(shape);
        this.untyped = slot(mapper.shape(Object.class));
        this.misreading = misreadings.isEmpty() ? null : misreadings.getFirst();
        this.objection = misreading != null || losses.isEmpty() ? misreading : losses.getFirst();
    }

    /** Whether the class of the value alone proves that it follows the rules, as that of most commands does. */
    boolean isExact(Object value) {
        Slot subtype = root.isTagged && !root.isOpen ? root.actual.get(value.getClass()) : null;
        return objection == null && (root.isExact() || (subtype != null && subtype.isExact()));
    }

    /** The slot for the class of a value, with the type arguments of its declared type. */
    Slot actual(Slot declared, Class<?> type) {
        Slot found = type == declared.shape.raw() ? declared : declared.actual.get(type);
        if (found == null) {
            synchronized (this) {
                found = slot(declared.shape.subtype(type));
            }
            declared.actual.put(type, found);
        }
        return found;
    }

    private Slot slot(Shape shape) {
        Slot slot = slots.get(shape);
        if (slot == null) {
            slot = new Slot(shape);
            slots.put(shape, slot);
            try {
                if (ScalarTypes.describe(shape.raw()) == null) {
                    examine(slot);
                }
            } catch (JsonFailure | RuntimeException | LinkageError _) {
                // Jackson refuses the type, and so every value of it.
                checkDeclaration(slot, shape.raw(), Set.of());
            }
        }
        return slot;
    }

    private void examine(Slot slot) throws JsonFailure {
        Shape shape = slot.shape;
        Class<?> raw = shape.raw();
        Kind kind = shape.kind();
        if (kind == Kind.CONTAINER) {
            examineContainer(slot);
            return;
        }
        boolean isAbstract = Modifier.isAbstract(raw.getModifiers());
        boolean hasFields = !raw.isEnum() && shape.isWrittenByFields();
        FieldRule rule = hasFields && (!isAbstract || kind == Kind.FIELDS)
                ? FieldRule.of(shape, mapper)
                : new FieldRule(hasFields || raw.isEnum() ? List.of() : shape.value(), Set.of(), null);
        checkDeclaration(slot, raw, rule.omitted());
        if (portability != null && hasFields && !isAbstract && !raw.isRecord()) {
            refuse(slot, misreadings, portability.ofNames(shape));
        }
        KotlinObject object = KotlinObject.of(raw);
        refuse(slot, losses, object != null && object.isDecodedAsSingleton() ? null : rule.objection());
        if (object != null && object.wouldChange()) {
            slot.objection = "the Kotlin object " + raw.getName() + " has state. Make it a class";
        }
        rule.arriving().forEach(part -> link(slot, part));
        slot.isTagged = shape.isTagged();
        slot.isOpen = !Modifier.isFinal(raw.getModifiers())
                && !raw.isEnum()
                && !(raw.isSealed() && kind == Kind.ABSTRACT)
                && (hasFields || !shape.hasOwnFormat());
        Stream.concat(
                        slot.isTagged ? shape.subtypes().stream() : Stream.of(),
                        kind == Kind.ABSTRACT ? TypeAnalysis.permitted(raw) : Stream.of())
                .filter(each -> each != raw)
                .forEach(each -> slot.subtypes.add(slot(shape.subtype(each))));
    }

    private void examineContainer(Slot slot) throws JsonFailure {
        Shape shape = slot.shape;
        Class<?> key = shape.keyClass();
        checkDeclaration(slot, shape.raw(), Set.of());
        if (key != null) {
            checkDeclaration(slot, key, Set.of());
        }
        if (shape.raw() == Optional.class && shape.content().raw() == Optional.class) {
            refuse(slot, losses, shape.name() + " has two empty values, but JSON has one. Put one into a record");
        }
        Class<?> base = shape.raw();
        while (base.getClassLoader() != null && base.getSuperclass() != null) {
            base = base.getSuperclass();
        }
        // Unlike a subclass of ArrayList, a collection that is built from scratch keeps its elements in its fields.
        if (base != Object.class && !Modifier.isAbstract(base.getModifiers()) && !shape.hasOwnFormat()) {
            FieldRule.fields(shape.raw())
                    .forEach(field -> refuse(
                            slot,
                            losses,
                            "Jackson writes the elements of a collection, but not its field "
                                    + shape.raw().getName() + "." + field.getName() + ". Make it transient"));
        }
        slot.content = slot(shape.content());
    }

    private void link(Slot owner, Part part) {
        String place = owner.shape.raw().getSimpleName() + "."
                + (part.name().isEmpty() ? part.accessor().getName() : part.name());
        boolean isOwn = part.isCustom() || part.annotations().filter(); // the application decides what arrives
        Slot slot = isOwn ? new Slot(part.type()) : slot(part.type());
        owner.links.add(new Link(place, part, slot));
        JsonSubTypes subtypes = part.annotations().get(JsonSubTypes.class);
        if (subtypes != null && !isOwn) {
            Arrays.stream(subtypes.value()).forEach(each -> slot(mapper.shape(each.value())));
        }
        JsonFormat format = isOwn ? null : part.annotations().get(JsonFormat.class);
        boolean isFormatIgnored = format != null && isIgnored(format, slot, new HashSet<>());
        if (isFormatIgnored
                || (hidesContent(slot)
                        && (part.annotatesContent() || part.annotations().has(JsonTypeInfo.class)))) {
            refuse(
                    owner,
                    misreadings,
                    "the mapper has no module for the type of " + place + ", and ignores "
                            + (isFormatIgnored ? "its @JsonFormat" : "the annotation for its content")
                            + ". Delete the annotation. If nothing is stored yet, you can pass a mapper with that"
                            + " module instead");
        }
    }

    /** Whether {@code Jackson2Optionals} maps the type, which passes no annotation to the content. */
    private boolean hidesContent(Slot slot) {
        return mapper instanceof Jackson2Mapper
                && additions.optionals()
                && Versions.OPTIONALS.contains(slot.shape.raw());
    }

    /** Whether the annotation asks for more than the fixed formats of the {@link Additions}. */
    private boolean isIgnored(JsonFormat format, Slot slot, Set<Slot> visited) {
        if (isText(slot)) {
            JsonFormat.Value asked = JsonFormat.Value.from(format);
            return asked.hasPattern()
                    || asked.hasTimeZone()
                    || (asked.hasShape() && asked.getShape() != JsonFormat.Shape.STRING);
        }
        Slot content = slot.content;
        return (hidesContent(slot) && (content == null || !isText(content)))
                || (content != null && visited.add(slot) && isIgnored(format, content, visited));
    }

    private boolean isText(Slot slot) {
        Class<?> raw = slot.shape.raw();
        return additions.values().stream().anyMatch(each -> each.type() == raw)
                || (raw == Month.class
                        && !(mapper instanceof Jackson2Mapper)
                        && additions.values().equals(Scalar.ALL));
    }

    /** Whether the sealed type declares no other tags than {@link Mapper.Named}, which replaces its annotation. */
    private static boolean obeysTags(Shape shape) {
        JsonTypeInfo declared = declaredTags(shape.raw()).findFirst().orElse(null);
        if (declared == null) {
            return true;
        }
        // NAME differs from SIMPLE_NAME only for a nested class without a name.
        boolean hasSimpleNames = declared.use() == JsonTypeInfo.Id.NAME
                && TypeAnalysis.permitted(shape.raw())
                        .filter(each -> each.isMemberClass() && !Modifier.isAbstract(each.getModifiers()))
                        .allMatch(shape.namedSubtypes()::containsValue);
        return JsonTypeInfo.Value.from(declared)
                .withIdType(hasSimpleNames ? JsonTypeInfo.Id.SIMPLE_NAME : declared.use())
                .equals(JsonTypeInfo.Value.from(Mapper.Named.class.getAnnotation(JsonTypeInfo.class)));
    }

    private static Stream<JsonTypeInfo> declaredTags(Class<?> type) {
        Stream<Class<?>> bundles = Arrays.stream(type.getDeclaredAnnotations())
                .<Class<?>>map(Annotation::annotationType)
                .filter(each -> each != type && each.isAnnotationPresent(JacksonAnnotationsInside.class));
        return Stream.concat(
                Stream.ofNullable(type.getDeclaredAnnotation(JsonTypeInfo.class)),
                Stream.concat(bundles, Portability.supertypes(type)).flatMap(TypeRules::declaredTags));
    }

    private void checkDeclaration(Slot slot, Class<?> type, Set<String> omitted) {
        refuse(slot, misreadings, portability == null ? null : portability.ofDeclaration(type, omitted));
    }

    private static void refuse(Slot slot, List<String> reasons, @Nullable String reason) {
        if (reason != null) {
            reasons.add(reason);
            slot.objection = reason;
        }
    }

    private static boolean isCollection(Shape shape) {
        return Iterable.class.isAssignableFrom(shape.raw()) || Map.class.isAssignableFrom(shape.raw());
    }
}
