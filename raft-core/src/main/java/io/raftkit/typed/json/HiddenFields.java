package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import java.lang.reflect.Field;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a field that JSON drops, such as a private {@code amount} without a getter, from a cache or a derived field. A
 * field is dropped if the original holds data in it, while a decoded copy keeps its initial value even when it is used.
 */
final class HiddenFields {
    /** The {@link #data} of fields that were never assigned. */
    private static final Set<List<String>> UNSET =
            Set.of(List.of(), List.of("[0]"), List.of("[0.0]"), List.of("[false]"), List.of("[\0]"));

    private HiddenFields() {}

    /** False if the name, type or annotations of an unmapped field show that it is left out on purpose. */
    static boolean mayHoldData(Class<?> owner, Field field) {
        Class<?> type = field.getType();
        boolean isBehaviour = type.isInterface()
                && !type.isSealed()
                && Stream.of(Collection.class, Map.class, CharSequence.class)
                        .noneMatch(each -> each.isAssignableFrom(type));
        // Kotlin and Lombok generate fields with "$" for lazy values.
        return !isBehaviour
                && !field.getName().matches(".*\\$.*|(?i:.*cache.*)")
                && !type.isAnnotationPresent(JsonIgnoreType.class)
                && !owner.isAnnotationPresent(JsonIncludeProperties.class)
                && Arrays.stream(field.getAnnotations())
                        .noneMatch(each -> each.annotationType().getName().contains(".jackson."));
    }

    /** Whether the decoded {@code copy} of a command lacks data that the originals of one class hold in the field. */
    static boolean isDropped(Field field, List<Object> originals, List<Object> copies, Object copy) {
        Set<List<String>> lacking = data(field, originals);
        lacking.remove(List.of());
        lacking.removeAll(data(field, copies));
        // If equals ignores the field, the class does not count it as part of its value.
        if (lacking.isEmpty() || copies.isEmpty() || originals.equals(copies)) {
            return false;
        }
        copies.forEach(each -> new Accessors(each.getClass()).callGetters(each));
        return copies.stream().allMatch(each -> isInitial(field, each)) && !isIndex(field, originals, copy);
    }

    /** Whether the field is unset, or has the constant that it has in a new instance. */
    private static boolean isInitial(Field field, Object copy) {
        Set<List<String>> found = data(field, List.of(copy));
        if (UNSET.containsAll(found)) {
            return true;
        }
        try {
            var constructor = copy.getClass().getDeclaredConstructor();
            return Contents.get(field, copy).filter(HiddenFields::mayBeNow).isEmpty()
                    && constructor.trySetAccessible()
                    && found.equals(data(field, List.of(constructor.newInstance())));
        } catch (ReflectiveOperationException e) {
            return false; // only a creator builds the class, which may have computed the value
        }
    }

    /** Whether an initial value may come from the clock. The range covers seconds and milliseconds since 1970. */
    private static boolean mayBeNow(Object value) {
        return value instanceof Temporal
                || value instanceof Date
                || (value instanceof Long time && time > 1_000_000_000L && time < 10_000_000_000_000L);
    }

    /** Whether the field holds a structure, such as a lookup table, of values that the copy has elsewhere. */
    private static boolean isIndex(Field field, List<Object> originals, Object copy) {
        Set<String> arrived = Set.copyOf(data(copy));
        return originals.stream()
                .flatMap(each -> Contents.get(field, each).stream())
                .allMatch(value -> !isSimple(value) && arrived.containsAll(data(value)));
    }

    private static Set<List<String>> data(Field field, List<Object> owners) {
        return owners.stream()
                .map(owner -> Contents.get(field, owner).map(HiddenFields::data).orElse(List.of()))
                .collect(Collectors.toSet());
    }

    /** The simple values in an object, as text, because JSON can turn a {@code Long} into an {@code Integer}. */
    private static List<String> data(Object value) {
        return Contents.of(value).stream()
                .filter(HiddenFields::isSimple)
                .map(each -> Arrays.deepToString(new Object[] {each}))
                .toList();
    }

    /** Whether it is a constant, an array of primitives, or a value of the JDK, unlike a lock or a pattern. */
    private static boolean isSimple(Object value) {
        Class<?> type = value.getClass();
        if (value instanceof Collection || value instanceof Map || value instanceof Optional) {
            return false;
        }
        return type.isArray()
                ? type.getComponentType().isPrimitive()
                : value instanceof Enum || (type.getClassLoader() == null && Contents.hasEquals(type));
    }
}
