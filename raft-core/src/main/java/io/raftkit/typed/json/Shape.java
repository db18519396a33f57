package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a Jackson mapper treats a Java type, given its modules and the type's annotations. Input for {@link TypeAnalysis}
 * and {@link SchemaAnalysis}.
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
     * @param type null if the field's annotations say how it is read
     * @param isSparse whether the field is omitted from the JSON while it is unset
     */
    record Property(@Nullable Shape type, List<String> aliases, boolean isRequired, boolean isSparse) {}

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

    /** The class of a map's keys if they are written by {@code toString()} for lack of a serializer, else null. */
    @Nullable
    Class<?> keysByToString() throws JsonFailure;

    /** The fields that are read, by JSON name. Excludes ignored fields and those with custom deserialization. */
    Map<String, Shape> fields() throws JsonFailure;

    /** The JSON field names that are written, including those of getters without a field. */
    Set<String> writtenNames();

    /** The fields that are read, by JSON name. Unlike {@link #fields}, includes those with custom deserialization. */
    Map<String, Property> properties() throws JsonFailure;

    /** The JSON field names that are skipped when a value is read. */
    Set<String> ignoredNames();

    /** The names that {@code JsonIgnoreProperties} excludes from both writing and reading. */
    Set<String> removedNames();

    /** Whether the class has {@code JsonIgnoreProperties(ignoreUnknown = true)}. A lenient mapper does not count. */
    boolean ignoresUnknown();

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
        return Stream.of("com.fasterxml.jackson.", "tools.jackson.", Shape.class.getPackageName() + ".")
                .anyMatch(handler.getClass().getName()::startsWith);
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
