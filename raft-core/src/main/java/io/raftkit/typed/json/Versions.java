package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.raftkit.typed.Since;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Since} annotations that concern the values of one class. Without an annotation, the version is 0.
 *
 * @param type the highest version of the class and its supertypes
 * @param constants the versions of enum constants, by name
 */
record Versions(int type, Map<String, Integer> constants) {
    static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

    static Versions of(Class<?> type) {
        Map<String, Integer> constants = new HashMap<>();
        for (Field field : type.isEnum() ? type.getDeclaredFields() : new Field[0]) {
            if (field.isEnumConstant() && field.isAnnotationPresent(Since.class)) {
                constants.put(field.getName(), value(field.getAnnotation(Since.class)));
            }
        }
        return new Versions(highest(type), constants);
    }

    /** For all values of a field. */
    static Versions fixed(int version) {
        return new Versions(version, Map.of());
    }

    private static int highest(@Nullable Class<?> type) {
        if (type == null) {
            return 0;
        }
        int version = Math.max(value(type.getAnnotation(Since.class)), highest(type.getSuperclass()));
        return Arrays.stream(type.getInterfaces()).mapToInt(Versions::highest).reduce(version, Math::max);
    }

    /**
     * The version of the field that Jackson reads or writes through a member.
     *
     * @param parameter the index of the parameter, if the member is a constructor
     * @param merged the annotation that Jackson has found, which in some versions misses those of record components
     */
    static int ofField(@Nullable Member member, int parameter, @Nullable Since merged) {
        if (merged != null || member == null || !member.getDeclaringClass().isRecord()) {
            return value(merged);
        }
        RecordComponent[] components = member.getDeclaringClass().getRecordComponents();
        if (member instanceof Constructor<?> constructor) {
            Object[] canonical =
                    Arrays.stream(components).map(RecordComponent::getType).toArray();
            return parameter >= 0 && Arrays.equals(canonical, constructor.getParameterTypes())
                    ? value(components[parameter].getAnnotation(Since.class))
                    : 0;
        }
        return Arrays.stream(components)
                .filter(each -> each.getName().equals(member.getName()))
                .mapToInt(each -> value(each.getAnnotation(Since.class)))
                .sum();
    }

    /** Leaves out a field of this type while it is null, an empty optional, 0 or false. */
    static JsonInclude.Value unlessUnset(Class<?> type) {
        Include reference = OPTIONALS.contains(type) ? Include.NON_EMPTY : Include.NON_NULL;
        return JsonInclude.Value.construct(type.isPrimitive() ? Include.NON_DEFAULT : reference, Include.ALWAYS);
    }

    static IllegalArgumentException unsupported(Member member) {
        String owner = member.getDeclaringClass().getSimpleName();
        return new IllegalArgumentException("a field of " + owner + " has @Since and also a deserializer, a converter"
                + " or @JsonUnwrapped. Put its value into a record");
    }

    private static int value(@Nullable Since since) {
        return since == null ? 0 : since.value();
    }

    boolean isEmpty() {
        return type == 0 && constants.isEmpty();
    }

    /** Tells the current {@link Reading} that a value has been read. */
    <T extends @Nullable Object> T note(T value) {
        Reading current = Reading.current();
        if (current != null) {
            current.needs(type);
            if (value instanceof Enum<?> constant) {
                current.needs(constants.getOrDefault(constant.name(), 0));
            }
        }
        return value;
    }
}
