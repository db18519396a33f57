package io.raftkit.typed.json;

import io.raftkit.typed.Since;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Visits all types that a value can contain. Finds the {@link Additions} that a mapper needs to read them back, and
 * refuses types for which none would help. It must accept every type that the unmodified mapper reads, even
 * imprecisely: a log may have such commands.
 */
final class TypeAnalysis {
    /** Thrown if Jackson cannot create a type. This is harmless as long as no value uses the type. */
    static final class Unreadable extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private Unreadable(String place, String reason, @Nullable Throwable cause) {
            super(describe(place, reason), cause);
        }
    }

    private final Additions additions;
    private final Set<String> visited = new HashSet<>();
    private final Set<Class<?>> untagged = new HashSet<>();
    private final Set<Class<?>> subtypes = new LinkedHashSet<>();
    private final Set<Member> getters = new HashSet<>();
    private final Set<Class<?>> unwritableKeys = new HashSet<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> hollow = new ArrayList<>();
    private boolean hasBitSets;
    private boolean hasNewFields;

    private TypeAnalysis(Additions additions) {
        this.additions = additions;
    }

    /**
     * Analyses a type.
     *
     * @throws IllegalArgumentException if its values could not be read back
     */
    static Findings of(Shape root, Additions additions) {
        TypeAnalysis analysis = new TypeAnalysis(additions);
        analysis.visit(root, root.raw().getSimpleName());
        return new Findings(
                analysis.untagged,
                analysis.subtypes,
                analysis.getters,
                analysis.unwritableKeys,
                analysis.hasNewFields,
                analysis.unreadable,
                analysis.hollow,
                analysis.hasBitSets);
    }

    private void visit(Shape shape, String place) {
        try {
            Shape.Kind kind = shape.kind();
            if (kind == Shape.Kind.CONTAINER) {
                visitContainer(shape, place);
                return;
            }
            boolean isTagged = shape.isTagged();
            if (!visited.add(shape.name() + " " + isTagged)) {
                return;
            }
            if (kind == Shape.Kind.OPAQUE && !isTagged) {
                throw opaque(shape, place);
            }
            if (kind != Shape.Kind.OTHER) {
                visitSubtypes(shape, place, kind, isTagged);
            }
            if (kind == Shape.Kind.FIELDS) {
                visitFields(shape);
            }
        } catch (JsonFailure e) {
            throw refusedByJackson(place, e);
        }
    }

    /** Visits a field or subtype. An unreadable one is only recorded, because the application may never use it. */
    private void visitPart(Runnable visit) {
        try {
            visit.run();
        } catch (Unreadable e) {
            unreadable.add(String.valueOf(e.getMessage()));
        }
    }

    private void visitContainer(Shape shape, String place) throws JsonFailure {
        Shape content = shape.content();
        if (additions.optionals() && shape.raw() == Optional.class && content.raw() == Optional.class) {
            throw refusal(place, "is an Optional of an Optional, and both are null if empty. Put one into a record");
        }
        Class<?> key = shape.keyClass();
        if (key != null && key != Object.class && shape.writesKeysByToString() && lacksToString(key)) {
            unwritableKeys.add(key);
        }
        // A class such as "Tree extends ArrayList<Tree>" contains itself.
        if (content.kind() != Shape.Kind.CONTAINER || visited.add(place + " " + content.name())) {
            visit(content, place);
        }
    }

    private static boolean lacksToString(Class<?> type) {
        // The compiler declares the method that it generates for a record as final.
        return Arrays.stream(type.getMethods())
                .filter(method -> method.getName().equals("toString") && method.getParameterCount() == 0)
                .anyMatch(method -> method.getDeclaringClass() == Object.class
                        || (type.isRecord() && Modifier.isFinal(method.getModifiers())));
    }

    private void visitSubtypes(Shape shape, String place, Shape.Kind kind, boolean isTagged) throws JsonFailure {
        Class<?> raw = shape.raw();
        if (!isTagged) {
            if (kind != Shape.Kind.ABSTRACT) {
                return;
            }
            if (!raw.isSealed()) {
                throw notSealed(raw, place);
            }
            untagged.add(raw);
        }
        List<Class<?>> known = isTagged ? shape.subtypes() : List.of();
        Set<Class<?>> all = new LinkedHashSet<>(known);
        permitted(raw).forEach(all::add);
        all.remove(raw);
        Map<String, Class<?>> byTag = new HashMap<>();
        for (Class<?> subtype : all) {
            String tag = shape.tag(subtype);
            Class<?> other = tag == null ? null : byTag.put(tag, subtype);
            if (other != null) {
                throw refusal(
                        place,
                        "has two subtypes that are both written as \"" + tag + "\": " + other.getName() + " and "
                                + subtype.getName() + ". Give one another name by @JsonTypeName");
            }
            if (!known.contains(subtype)) {
                subtypes.add(subtype);
            }
            visitPart(() -> {
                try {
                    visitSubtype(shape.subtype(subtype), place, all, tag);
                } catch (JsonFailure e) {
                    throw refusedByJackson(place, e);
                }
            });
        }
    }

    private void visitSubtype(Shape shape, String place, Set<Class<?>> siblings, @Nullable String tag)
            throws JsonFailure {
        Class<?> raw = shape.raw();
        switch (shape.kind()) {
            case FIELDS -> visitFields(shape);
            case OPAQUE -> throw opaque(shape, place);
            case ABSTRACT -> {
                // An abstract subtype is acceptable if it has subtypes, which are visited as its siblings, or if its
                // tags are class names, which need no list of subtypes.
                boolean hasSubtypes = siblings.stream().anyMatch(each -> each != raw && raw.isAssignableFrom(each));
                if (!hasSubtypes && (!shape.isTagged() || raw.getSimpleName().equals(tag))) {
                    throw notSealed(raw, place);
                }
            }
            case CONTAINER, OTHER -> {}
        }
    }

    /** The subtypes of a sealed type at all levels. Excludes enums, which count as sealed if a constant has a body. */
    static Stream<Class<?>> permitted(Class<?> type) {
        if (!type.isSealed() || type.isEnum()) {
            return Stream.empty();
        }
        return Arrays.stream(type.getPermittedSubclasses())
                .flatMap(each -> Stream.concat(Stream.of(each), permitted(each)));
    }

    private void visitFields(Shape shape) throws JsonFailure {
        if (!visited.add(shape.name() + " fields")) {
            return;
        }
        Class<?> raw = shape.raw();
        hasNewFields |= Arrays.stream(raw.getDeclaredFields()).anyMatch(each -> each.isAnnotationPresent(Since.class));
        if (raw.isRecord()) {
            List<Method> accessors = Arrays.stream(raw.getRecordComponents())
                    .map(RecordComponent::getAccessor)
                    .toList();
            Arrays.stream(raw.getMethods())
                    .filter(each ->
                            each.getParameterCount() == 0 && each.getName().matches("(get|is).+"))
                    .filter(each -> !accessors.contains(each) && each.getDeclaringClass() != Object.class)
                    .forEach(getters::add);
        } else if (hasState(raw) && shape.properties().isEmpty() && !shape.hasOwnFormat()) {
            if (raw == BitSet.class) {
                hasBitSets = true;
            } else {
                hollow.add(raw.getName());
            }
        }
        shape.properties().forEach((name, field) -> {
            Shape read = field.read();
            if (read != null) {
                visitPart(() -> visit(read, raw.getSimpleName() + "." + name));
            }
        });
    }

    private static boolean hasState(@Nullable Class<?> type) {
        return type != null
                && (hasState(type.getSuperclass())
                        || Arrays.stream(type.getDeclaredFields())
                                .anyMatch(each -> !Modifier.isStatic(each.getModifiers())));
    }

    private static IllegalArgumentException refusedByJackson(String place, JsonFailure failure) {
        return new Unreadable(place, "is refused by Jackson: " + failure.getMessage(), failure.getCause());
    }

    private static IllegalArgumentException opaque(Shape shape, String place) {
        String name = shape.raw().getName();
        String remedy = name.equals("io.raftkit.snapshot.PersistentMap")
                ? "Only a declared state can contain it: copy its entries into a List or Map"
                : "Make it a record, or give it getters and a @JsonCreator";
        return new Unreadable(
                place,
                "involves a class that Jackson cannot both serialize and construct: " + name + ". " + remedy,
                null);
    }

    private static IllegalArgumentException notSealed(Class<?> type, String place) {
        return new Unreadable(
                place,
                "involves an abstract type whose implementations are unknown: " + type.getName() + ". Make it sealed",
                null);
    }

    private static IllegalArgumentException refusal(String place, String reason) {
        return new IllegalArgumentException(describe(place, reason));
    }

    private static String describe(String place, String reason) {
        return "JSON cannot be read back: " + place + " " + reason;
    }
}
