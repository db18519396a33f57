package io.raftkit.typed.json;

import io.raftkit.typed.Since;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Identifies plain types: types that the standard mapper handles without passing its parser or generator to application
 * code, which could swallow an error or write raw text. Values of plain types usually need no separate validation pass.
 * Any type or annotation that is not listed here makes a type non-plain.
 */
final class PlainTypes {
    private static final Set<Class<?>> FINAL =
            Set.of(String.class, Boolean.class, Integer.class, Long.class, Double.class, UUID.class);

    /**
     * Types that run no application code when they are read, because Jackson creates JDK classes. A value that is
     * written, however, may be an instance of an application's subclass.
     */
    private static final Set<Class<?>> OPEN =
            Set.of(List.class, Set.class, Map.class, Optional.class, BigDecimal.class, BigInteger.class);

    private final Set<Class<?>> visited = new HashSet<>();
    private final Set<Class<?>> open;

    private PlainTypes(Set<Class<?>> open) {
        this.open = open;
    }

    static boolean isReadPlainly(Type type) {
        return new PlainTypes(OPEN).isPlain(type);
    }

    static boolean isWrittenPlainly(Type type) {
        return new PlainTypes(Set.of()).isPlain(type);
    }

    private boolean isPlain(Type type) {
        try {
            return type instanceof ParameterizedType generic
                    ? isPlain(generic.getRawType()) && all(generic.getActualTypeArguments(), this::isPlain)
                    : type instanceof Class<?> raw && (!visited.add(raw) || isPlainClass(raw));
        } catch (LinkageError | TypeNotPresentException e) {
            // A method or constructor signature names a missing class, which Jackson itself may never need.
            return false;
        }
    }

    private boolean isPlainClass(Class<?> type) {
        if (type.isArray()) {
            return isPlain(type.getComponentType());
        }
        if (type.isRecord()) {
            return isBare(type)
                    && all(type.getRecordComponents(), each -> isPlain(each.getGenericType()))
                    && all(type.getDeclaredConstructors(), each -> all(each.getGenericParameterTypes(), this::isPlain));
        }
        if (type.isSealed()) {
            return type.isInterface() && isBare(type) && all(type.getPermittedSubclasses(), this::isPlain);
        }
        return type.isPrimitive()
                || FINAL.contains(type)
                || open.contains(type)
                || (type.getPackageName().equals("java.time") && Modifier.isFinal(type.getModifiers()))
                || (type.isEnum() && isBare(type) && all(type.getEnumConstants(), each -> each.getClass() == type));
    }

    /** Whether the type has no annotation, getter, setter or interface that Jackson might act on. */
    private static boolean isBare(Class<?> type) {
        return !type.getName().contains(".jackson.")
                && all(type.getInterfaces(), PlainTypes::isBare)
                && all(type.getDeclaredMethods(), each -> !each.getName().matches("[gs]et.+"))
                && isUnannotated(type)
                && all(type.getDeclaredFields(), PlainTypes::isUnannotated)
                && Stream.concat(
                                Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredConstructors()))
                        .allMatch(each -> isUnannotated(each) && all(each.getParameters(), PlainTypes::isUnannotated));
    }

    private static boolean isUnannotated(AnnotatedElement element) {
        return all(element.getAnnotations(), Since.class::isInstance);
    }

    private static <T> boolean all(T[] elements, Predicate<T> condition) {
        return Arrays.stream(elements).allMatch(condition);
    }
}
