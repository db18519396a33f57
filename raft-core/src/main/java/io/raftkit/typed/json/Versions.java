package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkit.typed.Since;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Since} annotations that concern the values of one class. Each names an application version; without an
 * annotation, the version is 0.
 *
 * @param type the highest version of the class and its supertypes
 * @param constants the versions of enum constants, by name
 * @param object null unless the class is a Kotlin {@code object}, whose values need the same hook in Jackson
 */
record Versions(
        int type, Map<String, Integer> constants, @Nullable KotlinObject object) {
    static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

    /** Overrides {@code JsonInclude} on fields with {@code Since}, so that only {@link OmittedFields} omits them. */
    static final JsonInclude.Value ALWAYS = JsonInclude.Value.construct(Include.ALWAYS, Include.ALWAYS);

    static Versions of(Class<?> type) {
        Map<String, Integer> constants = new HashMap<>();
        for (Field field : type.isEnum() ? type.getDeclaredFields() : new Field[0]) {
            if (field.isEnumConstant() && field.isAnnotationPresent(Since.class)) {
                constants.put(field.getName(), value(field.getAnnotation(Since.class)));
            }
        }
        return new Versions(highest(type), constants, KotlinObject.of(type));
    }

    /** The same version for every value, as for a field with {@code Since}. */
    static Versions fixed(int version) {
        return new Versions(version, Map.of(), null);
    }

    private static int highest(@Nullable Class<?> type) {
        if (type == null) {
            return 0;
        }
        int version = Math.max(value(type.getAnnotation(Since.class)), highest(type.getSuperclass()));
        return Arrays.stream(type.getInterfaces()).mapToInt(Versions::highest).reduce(version, Math::max);
    }

    /**
     * The {@link Since} version of the field that Jackson reads or writes through {@code member}; 0 if it has none.
     *
     * @param parameter the index of the parameter, if the member is a constructor or a factory
     * @param merged the annotation that Jackson has found, if any. Some Jackson releases miss those of record
     *     components
     */
    static int ofField(@Nullable Member member, int parameter, @Nullable Since merged) {
        if (merged != null || member == null || !member.getDeclaringClass().isRecord()) {
            return value(merged);
        }
        RecordComponent[] components = member.getDeclaringClass().getRecordComponents();
        if (parameter >= 0 && member instanceof Executable creator) {
            Object[] canonical =
                    Arrays.stream(components).map(RecordComponent::getType).toArray();
            if (creator instanceof Constructor<?> && Arrays.equals(canonical, creator.getParameterTypes())) {
                return value(components[parameter].getAnnotation(Since.class));
            }
            Parameter given = creator.getParameters()[parameter];
            String name = plainName(given, given.getName());
            return Arrays.stream(components)
                    .filter(each ->
                            plainName(each.getAccessor(), each.getName()).equals(name)
                                    || each.getName().equals(given.getName()))
                    .mapToInt(each -> value(each.getAnnotation(Since.class)))
                    .max()
                    .orElse(0);
        }
        return Arrays.stream(components)
                .filter(each -> each.getName().equals(member.getName()))
                .mapToInt(each -> value(each.getAnnotation(Since.class)))
                .sum();
    }

    /** The element's JSON name, normalized so that it is the same under every Jackson naming strategy. */
    private static String plainName(AnnotatedElement element, String implicit) {
        JsonProperty explicit = element.getAnnotation(JsonProperty.class);
        String name = explicit == null || explicit.value().isEmpty() ? implicit : explicit.value();
        return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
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
        return type == 0 && constants.isEmpty() && object == null;
    }

    /**
     * Tells the current {@link DecodingContext}, if any, which application version a decoded value needs. Returns the
     * value, or the singleton of a Kotlin {@code object}.
     */
    @SuppressWarnings("unchecked") // the singleton has the class of the value
    <T extends @Nullable Object> T note(T value) {
        DecodingContext current = DecodingContext.current();
        if (current != null) {
            current.needs(type);
            if (value instanceof Enum<?> constant) {
                current.needs(constants.getOrDefault(constant.name(), 0));
            }
        }
        return object == null || value == null ? value : (T) object.replace(value);
    }
}
