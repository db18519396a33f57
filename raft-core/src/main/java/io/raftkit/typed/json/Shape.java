package io.raftkit.typed.json;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How a mapper treats a declared type, after its modules and annotations. Input for {@link TypeAnalysis}. */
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

    /** The type without its arguments. */
    Class<?> raw();

    /** The type with its arguments. */
    String name();

    Kind kind() throws JsonFailure;

    /** Whether values are written with the name of their class. */
    boolean isTagged() throws JsonFailure;

    /** The name with which values of a subtype are written, if they are. */
    @Nullable
    String tag(Class<?> subtype) throws JsonFailure;

    /** The subtypes that the mapper knows. */
    List<Class<?>> subtypes();

    /** A subtype, with the type arguments that follow from those of this type. */
    Shape subtype(Class<?> subtype);

    /** The elements of a {@link Kind#CONTAINER}, or the values of a map. */
    Shape content();

    /** The class of a map's keys if they are written by {@code toString()}, for lack of a serializer. */
    @Nullable
    Class<?> keysByToString() throws JsonFailure;

    /** The fields that are read, by their names in JSON, except those whose annotations say how, or not at all. */
    Map<String, Shape> fields() throws JsonFailure;

    /** The names that are written, including those of getters without a field. */
    Set<String> writtenNames();
}
