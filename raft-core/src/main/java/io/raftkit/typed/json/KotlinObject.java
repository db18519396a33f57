package io.raftkit.typed.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A Kotlin {@code object}. Jackson decodes it as a second instance, which matches {@code is Reset ->} but not
 * {@code Reset ->}, so the codec replaces that instance by the singleton.
 *
 * @param instance the static field that holds the singleton
 * @param inherited the fields of the superclasses. The object's own properties are static
 */
record KotlinObject(Field instance, List<Field> inherited) {
    /** Null if the class is no Kotlin object. */
    static @Nullable KotlinObject of(Class<?> type) {
        if (Arrays.stream(type.getDeclaredAnnotations())
                .noneMatch(mark -> mark.annotationType().getName().equals("kotlin.Metadata"))) {
            return null;
        }
        List<Field> fields = FieldRule.fields(type).toList();
        // The companion of an ordinary class or an interface can also declare an INSTANCE.
        boolean isObject = Modifier.isFinal(type.getModifiers())
                && Arrays.stream(type.getDeclaredConstructors())
                        .allMatch(each -> Modifier.isPrivate(each.getModifiers()) && each.getParameterCount() == 0)
                && fields.stream().allMatch(field -> field.getDeclaringClass() != type);
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> isObject && field.getName().equals("INSTANCE") && field.getType() == type)
                .findFirst()
                .map(field -> new KotlinObject(field, fields))
                .orElse(null);
    }

    /**
     * The singleton, unless the JSON has given {@code copy} other values, such as an id that each JVM draws anew. Nor
     * if it inherits a {@code var}: a client in the node's JVM could then change a command while the node applies it.
     */
    Object replace(Object copy) {
        Object singleton = get(instance, copy);
        return singleton != null
                        && inherited.stream()
                                .allMatch(field -> Modifier.isFinal(field.getModifiers())
                                        && Objects.deepEquals(get(field, singleton), get(field, copy)))
                ? singleton
                : copy;
    }

    /** Whether every JVM decodes the object as its singleton. */
    @SuppressWarnings("ReferenceEquality") // a data object equals its copies
    boolean isDecodedAsSingleton() {
        Object copy = copy();
        return copy == null || replace(copy) != copy;
    }

    /** Whether the object has a {@code var} of its own, or is decoded as an instance that does not equal it. */
    boolean wouldChange() {
        Object copy = copy();
        return Arrays.stream(instance.getType().getDeclaredFields())
                        .anyMatch(each -> !each.isSynthetic()
                                && (each.getModifiers() & (Modifier.FINAL | Modifier.TRANSIENT)) == 0)
                || (copy != null && !replace(copy).equals(get(instance, copy)));
    }

    /** An instance with the values that another JVM would give the singleton; null if the class is not accessible. */
    private @Nullable Object copy() {
        try {
            Constructor<?> constructor = instance.getType().getDeclaredConstructor();
            return constructor.trySetAccessible() ? constructor.newInstance() : null;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Null also if the field is not accessible. */
    private static @Nullable Object get(Field field, Object owner) {
        try {
            return field.trySetAccessible() ? field.get(owner) : null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
