package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Infers from the signatures of a class and its superclasses how a field without a JSON name gets its value. */
final class Accessors {
    private final Class<?> owner;
    private final List<Method> methods;

    /** The methods that are safe to call. Any other method could have an effect beyond the object. */
    private final List<Method> getters;

    Accessors(Class<?> owner) {
        this.owner = owner;
        this.methods = methods(owner).toList();
        this.getters = methods.stream().filter(this::isGetter).toList();
    }

    private static Stream<Method> methods(@Nullable Class<?> type) {
        if (type == null || type.getClassLoader() == null) {
            return Stream.empty();
        }
        return Stream.concat(Arrays.stream(type.getDeclaredMethods()), methods(type.getSuperclass()))
                .filter(method -> !Modifier.isStatic(method.getModifiers()) && !method.isSynthetic());
    }

    private boolean isGetter(Method method) {
        return method.getParameterCount() == 0
                && method.getReturnType() != void.class
                && !Modifier.isPrivate(method.getModifiers())
                && (method.getName().matches("hashCode|(get|is|to)\\p{Lu}.*")
                        || Contents.fields(owner).anyMatch(field -> name(field).equalsIgnoreCase(method.getName())));
    }

    private boolean isSetter(Method method) {
        return method.getParameterCount() > 0
                && (method.getReturnType() == void.class
                        || method.getDeclaringClass().isAssignableFrom(method.getReturnType()));
    }

    /** The name of the field's accessor, such as {@code total} for {@code lazyTotal}. */
    private static String name(Field field) {
        return field.getName().toLowerCase(Locale.ROOT).replaceAll("^(_|lazy|cached)|cache$", "");
    }

    /** Calls the getters of a decoded copy, so that they compute its lazy fields. */
    void callGetters(Object copy) {
        for (Method getter : getters) {
            try {
                var _ = getter.trySetAccessible() ? getter.invoke(copy) : null;
            } catch (ReflectiveOperationException e) {
                // The getter may fail because a field was dropped.
            }
        }
    }

    /**
     * Whether the field may be the work of a method that is not safe to call, such as {@code total()} or
     * {@code validate()}. A field that the caller passes in, or reads by its name, is data even in such a class.
     */
    boolean mayCompute(Field field, List<Field> unmapped) {
        boolean hasLogic = methods.stream()
                .anyMatch(method -> !getters.contains(method)
                        && !isSetter(method)
                        && !method.getName().equals("equals"));
        boolean isNamed = Stream.concat(getters.stream(), methods.stream().filter(this::isSetter))
                .map(method -> method.getName().replaceFirst("^(set|with|add)(?=\\p{Lu})", ""))
                .anyMatch(each ->
                        name(field).equalsIgnoreCase(each) || name(field).equalsIgnoreCase(each + "s"));
        return hasLogic && !isNamed && !isParameter(field, unmapped);
    }

    /** Whether a constructor takes more values of the field's type than the mapped fields can hold. */
    private boolean isParameter(Field field, List<Field> unmapped) {
        long mapped = Contents.fields(owner)
                .filter(each -> each.getType() == field.getType() && !unmapped.contains(each))
                .count();
        return Arrays.stream(owner.getDeclaredConstructors())
                .map(constructor -> Arrays.stream(constructor.getParameterTypes()))
                .anyMatch(types -> types.filter(field.getType()::equals).count() > mapped);
    }

    /** Whether the class excludes a getter or setter of the field's type from the JSON. */
    boolean excludes(Field field, Set<String> ignoredNames) {
        return methods.stream()
                .filter(method -> method.getReturnType() == field.getType()
                        || List.of(method.getParameterTypes()).contains(field.getType()))
                .anyMatch(method -> {
                    JsonProperty property = method.getAnnotation(JsonProperty.class);
                    String name = UnmappedFields.letters(method.getName().replaceFirst("^(get|is|set)", ""));
                    return (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
                            || ignoredNames.stream()
                                    .map(UnmappedFields::letters)
                                    .anyMatch(name::equals);
                });
    }
}
