package io.raftkit.typed.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the objects inside a command by reflection. */
final class Contents {
    private Contents() {}

    /**
     * Lists the value and all objects reachable from it, except through fields that are transient or not accessible.
     */
    static List<Object> of(Object value) {
        List<Object> found = new ArrayList<>(List.of(value));
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(value);
        for (int i = 0; i < found.size(); i++) {
            children(found.get(i)).forEach(child -> {
                if (child != null && seen.add(child)) {
                    found.add(child);
                }
            });
        }
        return found;
    }

    private static Stream<?> children(Object value) {
        if (value instanceof Collection<?> collection) {
            return collection.stream();
        }
        if (value instanceof Map<?, ?> map) {
            return Stream.of(map.keySet(), map.values());
        }
        if (value instanceof Object[] array) {
            return Arrays.stream(array);
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream();
        }
        return value instanceof Enum
                ? Stream.empty()
                : fields(value.getClass()).flatMap(field -> get(field, value).stream());
    }

    /** The fields that hold an object's value, without those of the JDK's classes. */
    static Stream<Field> fields(@Nullable Class<?> type) {
        if (type == null || type.getClassLoader() == null) {
            return Stream.empty();
        }
        return Stream.concat(Arrays.stream(type.getDeclaredFields()), fields(type.getSuperclass()))
                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .filter(field -> !field.isSynthetic());
    }

    /** The value of {@code field} in {@code owner}; empty if the value is null or the field is not accessible. */
    static Optional<Object> get(Field field, Object owner) {
        try {
            return field.trySetAccessible() ? Optional.ofNullable(field.get(owner)) : Optional.empty();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether the class or a superclass overrides {@code equals}. */
    static boolean hasEquals(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .noneMatch(method -> method.getName().equals("equals") && method.getDeclaringClass() == Object.class);
    }
}
