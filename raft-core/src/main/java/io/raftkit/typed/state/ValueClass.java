package io.raftkit.typed.state;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A class with {@code @JsonValue}, such as an id. A state writes, sorts and hashes it as that simple value.
 *
 * @param accessor the method or field that has the annotation
 * @param creator the constructor or static method that takes the simple value
 */
record ValueClass(AccessibleObject accessor, Executable creator) {
    /**
     * The member with {@code @JsonValue}, or null. Interfaces do not count, because stored states hold a record or enum
     * that inherits the annotation by its components or names.
     */
    static @Nullable AccessibleObject accessorOf(Class<?> type) {
        return Stream.<AccessibleObject>concat(
                        members(type, Class::getDeclaredMethods).filter(each -> !each.isBridge()),
                        members(type, Class::getDeclaredFields))
                .filter(each -> Annotations.of(each).values("JsonValue").contains("true"))
                .findFirst()
                .map(each -> TypeAdapters.open(each, type))
                .orElse(null);
    }

    /** The members of a class and of its superclasses. */
    static <T> Stream<T> members(Class<?> type, Function<Class<?>, T[]> declared) {
        return Stream.<Class<?>>iterate(type, each -> each != null && each != Object.class, Class::getSuperclass)
                .flatMap(each -> Arrays.stream(declared.apply(each)));
    }

    /** The adapter for the values of {@code accessor}, boxed because the object around them may be null. */
    static SimpleAdapter contentOf(AccessibleObject accessor, String place) {
        SimpleAdapter content = SimpleAdapter.boxed(
                accessor instanceof Field field ? field.getType() : ((Method) accessor).getReturnType());
        if (content == null) {
            throw TypeAdapters.refusal(place, "has a @JsonValue that is not simple. Return a string or a number");
        }
        return content;
    }

    static SimpleAdapter adapter(Class<?> type, AccessibleObject accessor, String place) {
        if (!Modifier.isFinal(type.getModifiers())
                || members(type, Class::getDeclaredMethods)
                        .noneMatch(each -> each.getName().equals("equals"))) {
            throw TypeAdapters.refusal(place, "is not final, or lacks equals. Make it a record");
        }
        SimpleAdapter content = contentOf(accessor, place);
        List<Executable> creators = Stream.<Executable>concat(
                        Arrays.stream(type.getDeclaredConstructors()),
                        Arrays.stream(type.getDeclaredMethods()).filter(ValueClass::isCreator))
                .filter(each -> each.getParameterCount() == 1
                        && content.equals(SimpleAdapter.boxed(each.getParameterTypes()[0])))
                .toList();
        Executable creator = Stream.concat(creators.stream().filter(ValueClass::isCreator), creators.stream())
                .findFirst()
                .orElseThrow(() -> TypeAdapters.refusal(
                        place,
                        "cannot be created from its @JsonValue. Add a @JsonCreator that takes a "
                                + content.type().getSimpleName()));
        return content.within(new ValueClass(accessor, TypeAdapters.open(creator, type)));
    }

    private static boolean isCreator(Executable member) {
        return Annotations.of(member).unsupported().anyMatch("JsonCreator"::equals);
    }

    static @Nullable Object read(AccessibleObject accessor, Object value) {
        try {
            return accessor instanceof Field field ? field.get(value) : ((Method) accessor).invoke(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(accessor + " throws " + e.getCause(), e.getCause());
        }
    }

    Object create(Object content) {
        try {
            return creator instanceof Constructor<?> constructor
                    ? constructor.newInstance(content)
                    : ((Method) creator).invoke(null, content);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(creator + " throws " + e.getCause(), e.getCause());
        }
    }

    /** The simple value. Fails if a restore would create another object from it, so that no snapshot changes data. */
    Object exactContent(Object value) throws Mismatch {
        try {
            Object content = read(accessor, value);
            if (content != null && value.equals(create(content))) {
                return content;
            }
            throw loss(null);
        } catch (IllegalArgumentException e) {
            throw loss(e);
        }
    }

    private Mismatch loss(@Nullable Throwable cause) {
        Mismatch loss = new Mismatch("a value of " + creator.getDeclaringClass().getSimpleName()
                + " would not come back equal from its @JsonValue. Correct that method or the creator, or remove the"
                + " value by a command");
        loss.initCause(cause);
        return loss;
    }
}
