package io.raftkit.typed.json;

import io.raftkit.typed.json.TypeRules.Link;
import io.raftkit.typed.json.TypeRules.Slot;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the facts about a value that its declared types do not imply, such as a {@code Long} in an {@code Object}. The
 * value arrives unchanged if its decoded copy has the same facts, so a value without any needs no copy.
 */
final class Inspection {
    private record Fact(String place, Object what) {}

    private enum Trait {
        COMPARATOR,
        NO_TREE
    }

    private final TypeRules rules;
    private final boolean isDecoded;
    private final Set<Fact> facts = new LinkedHashSet<>();

    /** The fields with a collection of {@code Set.of} or {@code Map.of}, and whether one of them has elements. */
    private final Map<Fact, Boolean> unordered = new LinkedHashMap<>();

    private @Nullable Set<Object> visited;
    private @Nullable String objection;

    private Inspection(TypeRules rules, Object value, boolean isDecoded) {
        this.rules = rules;
        this.isDecoded = isDecoded;
        visit(rules.root, value, rules.root.shape.raw().getSimpleName(), "");
    }

    /** Why the value would arrive changed; null if it would not. {@code decoder} reads its encoded form. */
    static @Nullable String ofSent(TypeRules rules, Object value, Supplier<Object> decoder) {
        Inspection sent = new Inspection(rules, value, false);
        if (sent.objection != null || sent.facts.isEmpty()) {
            return sent.objection;
        }
        sent.facts.removeAll(new Inspection(rules, decoder.get(), true).facts);
        return sent.facts.stream().findFirst().map(Inspection::describe).orElse(null);
    }

    /** Why a decoded command would differ between nodes; null if it would not. */
    static @Nullable String ofReceived(TypeRules rules, Object command, Supplier<Tree> json) {
        // An empty collection that the JSON does not have is a default for a missing field, not a copy.
        for (Map.Entry<Fact, Boolean> each : new Inspection(rules, command, true).unordered.entrySet()) {
            if (each.getValue() || hasEmpty(json.get(), each.getKey().what())) {
                return each.getKey().place() + " is decoded to a collection of Set.copyOf, Map.copyOf or the like,"
                        + " which each JVM iterates in another order. Copy it into a LinkedHashSet or LinkedHashMap";
            }
        }
        return null;
    }

    private static boolean hasEmpty(Tree json, Object name) {
        return (json.name().equals(name) && !json.isScalar() && json.isEmpty())
                || json.children().stream().anyMatch(child -> hasEmpty(child, name));
    }

    private void visit(Slot slot, @Nullable Object value, String place, String name) {
        if (slot.isExact() || value instanceof String || value instanceof Boolean) {
            return;
        }
        Class<?> declared = slot.shape.raw();
        if (declared == Optional.class && slot.content != null) {
            visit(slot.content, value instanceof Optional<?> optional ? optional.orElse(null) : null, place, name);
        } else if (value == null) {
            note(isTree(declared), place, Trait.NO_TREE);
        } else if (value instanceof Collection || value instanceof Map || value instanceof Object[]) {
            visitContainer(slot, value, place, name);
        } else if (slot.isOpen
                && isTree(value.getClass())
                && ((Iterable<?>) value).iterator().hasNext()) {
            note(true, place, value.getClass());
            ((Iterable<?>) value).forEach(child -> visit(slot, child, place, name));
        } else if (value instanceof Number || isTree(value.getClass())) {
            note(value.getClass() != declared, place, value);
        } else if (slot.content == null) {
            visitObject(slot, value, place);
        }
    }

    private void visitContainer(Slot slot, Object value, String place, String name) {
        Class<?> declared = slot.shape.raw();
        Collection<?> elements = switch (value) {
            case Map<?, ?> map -> map.values();
            case Object[] array -> Arrays.asList(array);
            default -> (Collection<?>) value;
        };
        if (isDecoded && FixedOrder.isRandom(value)) {
            unordered.merge(new Fact(place, name), !elements.isEmpty(), Boolean::logicalOr);
        }
        boolean isHeap = declared == Queue.class && value instanceof PriorityQueue;
        if (isHeap || (slot.isOpen && declared != Iterable.class)) {
            facts.add(new Fact(place, kindOf(value)));
        }
        // A type such as Set promises no more than the order of iteration, which is kept.
        note(
                hasComparator(value) && Stream.of(Set.class, Map.class).noneMatch(declared::isAssignableFrom),
                place,
                Trait.COMPARATOR);
        if (value instanceof Map<?, ?> map && (slot.isOpen || slot.shape.keyClass() == Object.class)) {
            map.keySet()
                    .forEach(key -> note(key != null && !(key instanceof String), "a key of " + place, kindOf(key)));
        }
        Slot content = slot.isOpen ? rules.untyped : slot.content;
        if (content != null && !content.isExact()) {
            elements.forEach(element -> visit(content, element, place, name));
        }
    }

    private void visitObject(Slot declared, Object value, String place) {
        Slot slot = rules.actual(declared, value instanceof Enum<?> each ? each.getDeclaringClass() : value.getClass());
        if (slot != declared && !(declared.isTagged && declared.subtypes.contains(slot))) {
            facts.add(new Fact(place, kindOf(value)));
        }
        objection = objection == null ? slot.objection : objection;
        if (!slot.links.isEmpty() && !slot.isExact() && (value instanceof Record || isFirstVisit(value))) {
            for (Link link : slot.links) {
                if (!link.slot().isExact()) {
                    visit(
                            link.slot(),
                            link.part().getter().apply(value),
                            link.place(),
                            link.part().name());
                }
            }
        }
    }

    /** Ends the cycles that {@code JsonIdentityInfo} allows. */
    private boolean isFirstVisit(Object value) {
        visited = visited == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : visited;
        return visited.add(value);
    }

    private void note(boolean holds, String place, Object what) {
        if (holds) {
            facts.add(new Fact(place, what));
        }
    }

    /** The class of a value, or the interface that defines its equality. */
    private static Class<?> kindOf(Object value) {
        return switch (value) {
            case List<?> _ -> List.class;
            case Set<?> _ -> Set.class;
            case Map<?, ?> _ -> Map.class;
            case Map.Entry<?, ?> _ -> Map.Entry.class;
            default -> value.getClass();
        };
    }

    /** Whether it is a {@code JsonNode} of either Jackson. */
    private static boolean isTree(Class<?> type) {
        return Iterable.class.isAssignableFrom(type) && Shape.isStandardClass(type);
    }

    private static boolean hasComparator(Object value) {
        Comparator<?> comparator = switch (value) {
            case SortedSet<?> set -> set.comparator();
            case SortedMap<?, ?> map -> map.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            case PriorityBlockingQueue<?> queue -> queue.comparator();
            default -> null;
        };
        return comparator != null
                && !comparator.equals(Comparator.naturalOrder())
                && !comparator.getClass().getName().equals("com.google.common.collect.NaturalOrdering");
    }

    private static String describe(Fact fact) {
        return fact.place()
                + switch (fact.what()) {
                    case Trait.COMPARATOR ->
                        " has a comparator, but would arrive without it. Use the natural order, or send a List";
                    case Trait.NO_TREE ->
                        " is null or empty, but would arrive as a NullNode. Declare it as a JsonNode with"
                                + " @JsonInclude(NON_NULL), and send null";
                    case Object what ->
                        " holds a value of the class "
                                + (what instanceof Class<?> type ? type : what.getClass()).getName()
                                + ", which would arrive changed. Send it in a field of its own type, or as a string";
                };
    }
}
