package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.annotation.Annotation;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a Jackson mapper treats a Java type, given its modules and the type's annotations. Input for
 * {@link TypeAnalysis}, {@link TypeRules} and {@link SchemaAnalysis}.
 */
interface Shape {
    /** How values are read. */
    enum Kind {
        /** An array, collection, map or optional. */
        CONTAINER,
        /** A record or class that is read field by field. */
        FIELDS,
        /** An interface or abstract class, for which no implementation is configured. */
        ABSTRACT,
        /** A class that Jackson cannot create, or in which it finds nothing to write or read. */
        OPAQUE,
        /** A simple value, or one with a deserializer of its own. */
        OTHER
    }

    /**
     * A field that Jackson deserializes.
     *
     * @param declared null if the field is injected, or has a deserializer of its own
     * @param isSparse whether the field is omitted from the JSON while it is unset
     */
    record Property(
            @Nullable Shape declared,
            Annotations annotations,
            boolean hasSerializer,
            List<String> aliases,
            boolean isRequired,
            boolean isSparse) {
        /** The type as which the field is read; null if its annotations decide that. */
        @Nullable
        Shape read() {
            return annotations.has(JsonTypeInfo.class, JsonSubTypes.class) ? null : declared;
        }

        /** Like {@link #read}, but also null if its annotations change the JSON. */
        @Nullable
        Shape type() {
            return hasSerializer || annotations.has(JsonFormat.class, JsonIdentityInfo.class) || annotations.filter()
                    ? null
                    : read();
        }
    }

    /** The annotations of a class or a member, including those of mix-ins. */
    interface Annotations {
        <A extends Annotation> @Nullable A get(Class<A> type);

        default boolean has(Class<?>... anyOf) {
            return Stream.of(anyOf).anyMatch(type -> get(type.asSubclass(Annotation.class)) != null);
        }

        /** Whether they omit some fields of a nested value. */
        default boolean filter() {
            return has(JsonIgnoreProperties.class, JsonIncludeProperties.class);
        }

        /** Whether they put data of a field into the enclosing object. */
        default boolean flatten() {
            JsonTypeInfo tags = get(JsonTypeInfo.class);
            return has(JsonUnwrapped.class, JsonAnySetter.class)
                    || (tags != null && tags.include() == JsonTypeInfo.As.EXTERNAL_PROPERTY);
        }
    }

    /** A call of Jackson. */
    interface Question<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    /** A field, a method or a parameter of a creator. */
    record Declared(String name, Annotations annotations) {}

    /**
     * A part of an object that Jackson writes.
     *
     * @param name its name in the JSON; empty for {@code JsonValue} and {@code JsonAnyGetter}
     * @param field the field that Jackson assigns to the property
     * @param isCustom whether it has a serializer, deserializer or converter of its own
     * @param annotatesContent whether it names a serializer or deserializer for its content; only known for Jackson 2
     */
    record Part(
            String name,
            Member accessor,
            @Nullable Member field,
            Shape type,
            Annotations annotations,
            boolean isCustom,
            boolean annotatesContent,
            Function<Object, @Nullable Object> getter) {}

    /** The class, without type arguments. */
    Class<?> raw();

    /** The name of the type, including its type arguments. */
    String name();

    Kind kind() throws JsonFailure;

    /** Whether values are written with a tag (Jackson's type id) that identifies their subtype. */
    boolean isTagged() throws JsonFailure;

    /** The tag (Jackson's type id) with which values of a subtype are written; null if they have none. */
    @Nullable
    String tag(Class<?> subtype) throws JsonFailure;

    /** The subtypes that the mapper knows. */
    List<Class<?>> subtypes();

    /** A subtype, with the type arguments that follow from those of this type. */
    Shape subtype(Class<?> subtype);

    /** The type of the elements of a {@link Kind#CONTAINER}, or of the values of a map. */
    Shape content();

    /** Whether the keys of a map are written by {@code toString()} for lack of a serializer. */
    boolean writesKeysByToString() throws JsonFailure;

    /** The class of a map's keys; null for other types. */
    @Nullable
    Class<?> keyClass();

    Annotations annotations();

    List<Declared> members();

    /** Whether values are written field by field, and not by a serializer for the class or by {@code JsonValue}. */
    boolean isWrittenByFields() throws JsonFailure;

    /** The parts of a value that {@link #isWrittenByFields}. */
    List<Part> parts();

    /** The part with {@code JsonValue}, if there is one. */
    List<Part> value();

    /** The JSON field names that are written, including those of getters without a field. */
    Set<String> writtenNames();

    /** The fields that are read, by JSON name, except those that are ignored. */
    Map<String, Property> properties() throws JsonFailure;

    /** The JSON field names that are skipped when a value is read. */
    Set<String> ignoredNames();

    /** The {@code JsonIgnoreProperties} of the class, or its equivalent in the mapper. */
    JsonIgnoreProperties.@Nullable Value ignorals();

    /** The names that {@code JsonIgnoreProperties} excludes from both writing and reading. */
    default Set<String> removedNames() {
        JsonIgnoreProperties.Value listed = ignorals();
        return listed == null || listed.getAllowGetters() ? Set.of() : listed.findIgnoredForDeserialization();
    }

    /** Whether the class has {@code JsonIgnoreProperties(ignoreUnknown = true)}. A lenient mapper does not count. */
    default boolean ignoresUnknown() {
        JsonIgnoreProperties.Value listed = ignorals();
        return listed != null && listed.getIgnoreUnknown();
    }

    /** When the field with this JSON name is written, by the settings of the field, its class and the mapper. */
    JsonInclude.Include inclusion(String field);

    /** Whether code or annotations of the application decide the JSON, so that it does not follow from the type. */
    boolean hasOwnFormat() throws JsonFailure;

    /** Whether a type with fields can also be created from a string or a number. */
    boolean readsScalars() throws JsonFailure;

    /** The type of a map's keys; null if the keys have a custom format. */
    @Nullable
    Shape key() throws JsonFailure;

    /** Where the subtype tag is placed in the JSON; null if the accepted tags cannot be enumerated. */
    @Nullable
    String tagging() throws JsonFailure;

    /** The subtypes that have explicit tag names, by name. One subtype may have several names. */
    Map<String, Class<?>> namedSubtypes();

    /** Whether a serializer or deserializer belongs to Jackson or to this package, and not to the application. */
    static boolean isStandard(Object handler) {
        return isStandardClass(handler.getClass());
    }

    static boolean isStandardClass(Class<?> type) {
        return Stream.of("com.fasterxml.jackson.", "tools.jackson.", Shape.class.getPackageName() + ".")
                .anyMatch(type.getName()::startsWith);
    }

    /** The result of {@link #tagging()} for these settings. */
    default @Nullable String taggingBy(JsonTypeInfo.Id id, JsonTypeInfo.As inclusion, String field) {
        boolean isListed = id == JsonTypeInfo.Id.NAME
                || id == JsonTypeInfo.Id.SIMPLE_NAME
                || (raw().isSealed() && id != JsonTypeInfo.Id.CUSTOM);
        return !isListed
                ? null
                : switch (inclusion) {
                    case PROPERTY, EXISTING_PROPERTY -> SchemaAnalysis.TAG_FIELD + field;
                    case WRAPPER_OBJECT -> "object";
                    case WRAPPER_ARRAY -> "array";
                    default -> null;
                };
    }
}
