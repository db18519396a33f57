package io.raftkit.typed.json;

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
    /**
     * Null if the class is no Kotlin object, or inherits a {@code var}: a client in the node's JVM could then change a
     * command while the node applies it.
     */
    static @Nullable KotlinObject of(Class<?> type) {
        if (Arrays.stream(type.getDeclaredAnnotations())
                .noneMatch(mark -> mark.annotationType().getName().equals("kotlin.Metadata"))) {
            return null;
        }
        // Delegated properties, such as "text$delegate", are not in the JSON.
        List<Field> fields = Contents.fields(type)
                .filter(field -> !field.getName().contains("$"))
                .toList();
        // The companion of an ordinary class or an interface can also declare an INSTANCE.
        boolean isObject = Modifier.isFinal(type.getModifiers())
                && Arrays.stream(type.getDeclaredConstructors())
                        .allMatch(each -> Modifier.isPrivate(each.getModifiers()) && each.getParameterCount() == 0)
                && fields.stream()
                        .allMatch(field -> field.getDeclaringClass() != type && Modifier.isFinal(field.getModifiers()));
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> isObject && field.getName().equals("INSTANCE") && field.getType() == type)
                .findFirst()
                .map(field -> new KotlinObject(field, fields))
                .orElse(null);
    }

    /** The singleton, unless the JSON has given {@code copy} other values, such as an id that each JVM draws anew. */
    Object replace(Object copy) {
        return Contents.get(instance, copy)
                .filter(singleton -> inherited.stream()
                        .allMatch(field -> Objects.deepEquals(
                                Contents.get(field, singleton).orElse(null),
                                Contents.get(field, copy).orElse(null))))
                .orElse(copy);
    }
}
