package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A class with fields that Jackson does not both write and read, judged by their names. That alone is no error: such a
 * field may be a cache, or be set by a constructor. {@link RoundTrip} checks for each command whether a value is lost.
 *
 * @param unread the names that Jackson writes but does not read, such as {@code blocked} for {@code isBlocked()}
 * @param stored the names in {@code unread} that match an unmapped field, and so are not computed values
 * @param compared the fields on which {@code equals} may depend
 * @param hidden the fields for {@link HiddenFields} to examine
 */
record UnmappedFields(
        Class<?> owner,
        List<Field> fields,
        Set<String> unread,
        Set<String> stored,
        List<Field> compared,
        List<Field> hidden) {
    /**
     * Finds the unmapped fields of a class; empty if there are none, or if a round trip could not detect their loss.
     */
    static Optional<UnmappedFields> of(Shape shape) throws JsonFailure {
        Set<String> written = shape.writtenNames();
        Set<String> settled = new HashSet<>(shape.properties().keySet());
        settled.retainAll(written);
        settled.addAll(shape.ignoredNames());
        List<Field> fields = Contents.fields(shape.raw())
                .filter(field -> Stream.of(JsonIgnore.class, JacksonInject.class, JsonBackReference.class)
                        .noneMatch(field::isAnnotationPresent))
                .filter(field -> settled.stream().noneMatch(name -> isNameOf(field, name)))
                .toList();
        Set<String> unread = new TreeSet<>(written);
        unread.removeAll(settled);
        Set<String> stored = unread.stream()
                .filter(name -> fields.stream().anyMatch(field -> isNameOf(field, name)))
                .collect(Collectors.toCollection(TreeSet::new));
        // Do not rely on equals if a field has a different JSON name. That field only looks unmapped, and may change
        // harmlessly in a round trip, such as a Long in a field of type Object.
        boolean isComparable = Contents.hasEquals(shape.raw())
                && shape.properties().keySet().stream()
                        .allMatch(name -> Contents.fields(shape.raw()).anyMatch(field -> isNameOf(field, name)));
        List<Field> compared = fields.stream()
                .filter(field -> isComparable && Modifier.isFinal(field.getModifiers()))
                .toList();
        List<Field> hidden = fields.isEmpty() ? List.of() : hidden(shape, fields);
        return fields.isEmpty() || (unread.isEmpty() && compared.isEmpty() && hidden.isEmpty())
                ? Optional.empty()
                : Optional.of(new UnmappedFields(shape.raw(), fields, unread, stored, compared, hidden));
    }

    private static List<Field> hidden(Shape shape, List<Field> unmapped) {
        Accessors accessors = new Accessors(shape.raw());
        return unmapped.stream()
                .filter(field -> HiddenFields.mayHoldData(shape.raw(), field))
                .filter(field -> !accessors.excludes(field, shape.ignoredNames()))
                .filter(field -> !accessors.mayCompute(field, unmapped))
                .toList();
    }

    private static boolean isNameOf(Field field, String name) {
        return Stream.of(field.getName(), field.getName().replaceFirst("^(is|m)(?=\\p{Lu})", ""))
                .anyMatch(each -> letters(each).equals(letters(name)));
    }

    /** Normalizes a name, so that it is the same under every Jackson naming strategy. */
    static String letters(String name) {
        return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
    }

    String loss(String name) {
        return "the JSON would lose the value of " + owner.getSimpleName() + "." + name
                + ", which Jackson does not read back. Put @JsonProperty on its field (in Kotlin,"
                + " @field:JsonProperty), or use a record. If the state machine does not need it, use @JsonIgnore"
                + " or transient";
    }
}
