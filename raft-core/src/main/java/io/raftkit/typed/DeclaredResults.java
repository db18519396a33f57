package io.raftkit.typed;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Stream;

/** Compares a result with the type that its command or query has named by {@link Returns}. */
final class DeclaredResults {
    private static final ClassValue<Class<?>> DECLARED = new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> request) {
            return erasure(argumentOf(request));
        }
    };

    private DeclaredResults() {}

    /** Throws if the result has another class, which would otherwise fail at some later line of the application. */
    @SuppressWarnings("unchecked")
    static <T> T require(Returns<T> request, Object result) {
        Class<?> declared = DECLARED.get(request.getClass());
        if (result != null && !declared.isInstance(result)) {
            throw new IllegalArgumentException(request.getClass().getName() + " was executed, but its result is a "
                    + result.getClass().getName() + " instead of a " + declared.getName()
                    + ": let it name a type in Returns<..> that covers all its results");
        }
        return (T) result;
    }

    /** The argument of {@link Returns} as a subtype of that interface gives it. May be a type variable. */
    private static Type argumentOf(Type type) {
        Class<?> raw = erasure(type);
        Type argument = Stream.concat(
                        Stream.of(raw.getGenericInterfaces()), Stream.ofNullable(raw.getGenericSuperclass()))
                .filter(parent -> Returns.class.isAssignableFrom(erasure(parent)))
                .findFirst()
                .map(DeclaredResults::argumentOf)
                .orElse(Returns.class.getTypeParameters()[0]);
        int position = List.<Type>of(raw.getTypeParameters()).indexOf(argument);
        return position >= 0 && type instanceof ParameterizedType generic
                ? generic.getActualTypeArguments()[position]
                : argument;
    }

    private static Class<?> erasure(Type type) {
        return switch (type) {
            case Class<?> raw -> raw;
            case ParameterizedType generic -> (Class<?>) generic.getRawType();
            default -> Object.class;
        };
    }
}
