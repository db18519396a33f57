package io.raftkit.storage.mapdb.maps;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects in a key whose {@code hashCode()} differs from process to process: enum constants, classes, and
 * others that inherit it from {@link Object}. It does not see into fields that are closed to reflection.
 */
final class IdentityHashes {
    /** The depth limit of the search, so that it ends for a key that refers to itself. */
    private static final int MAX_DEPTH = 8;

    /** How a class is hashed: by identity, or else from {@code fields}, which its {@code hashCode()} may use. */
    private record Shape(boolean isByIdentity, List<Field> fields) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return shapeOf(type);
        }
    };

    private IdentityHashes() {}

    static boolean occurIn(Object key) {
        return occurIn(key, MAX_DEPTH);
    }

    private static boolean occurIn(@Nullable Object value, int depth) {
        if (value == null || depth == 0) {
            return false;
        }
        for (Object part : partsOf(value)) {
            if (occurIn(part, depth - 1)) {
                return true;
            }
        }
        return SHAPES.get(value.getClass()).isByIdentity();
    }

    private static Iterable<?> partsOf(Object value) {
        if (value instanceof Object[] array) {
            return Arrays.asList(array);
        } else if (value instanceof Collection<?> collection) {
            return collection;
        } else if (value instanceof Map<?, ?> map) {
            return List.of(new ArrayList<>(map.keySet()), new ArrayList<>(map.values()));
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        } else if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        List<@Nullable Object> parts = new ArrayList<>();
        for (Field field : SHAPES.get(value.getClass()).fields()) {
            try {
                parts.add(field.get(value));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(field + " cannot be read, although it was made accessible", e);
            }
        }
        return parts;
    }

    private static Shape shapeOf(Class<?> type) {
        if (type.isArray()) {
            // Assume that the object with this array hashes its elements. A record's generated hashCode() uses the
            // array's identity instead; that case is detected below.
            return new Shape(false, List.of());
        }
        Method hashCode = method(type, "hashCode");
        Class<?> owner = hashCode.getDeclaringClass();
        boolean isPlainRecord = type.isRecord() && Modifier.isFinal(hashCode.getModifiers());
        if (owner == Object.class
                || owner == Enum.class
                || (isPlainRecord
                        && Arrays.stream(type.getRecordComponents())
                                .anyMatch(component -> component.getType().isArray()))) {
            return new Shape(true, List.of());
        }
        return new Shape(false, fieldsOf(type));
    }

    /**
     * The fields of a class to search. Skips the JDK's classes, so the result does not depend on {@code --add-opens}.
     */
    private static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null && !each.getName().startsWith("java."); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                boolean isContent = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
                if (isContent && !field.isSynthetic() && !field.getType().isPrimitive() && field.trySetAccessible()) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }

    /** A public method that the type is known to have. */
    static Method method(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " has no method " + name, e);
        }
    }
}
