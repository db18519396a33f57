package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import io.raftkit.typed.json.Shape.Annotations;
import io.raftkit.typed.json.Shape.Part;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule for the fields of one class: Jackson writes and reads each, or it is transient, or an annotation omits it.
 *
 * @param arriving the parts that Jackson both writes and reads
 * @param omitted the names of the fields that an annotation omits
 * @param objection null if the class follows the rule
 */
record FieldRule(
        List<Part> arriving, Set<String> omitted, @Nullable String objection) {
    static FieldRule of(Shape shape, Mapper mapper) throws JsonFailure {
        List<Part> written = shape.parts();
        Set<String> ignored = shape.ignoredNames();
        Map<String, Shape.Property> read = shape.kind() == Shape.Kind.FIELDS ? shape.properties() : null;
        List<Part> arriving = written.stream()
                .filter(part -> !ignored.contains(part.name()) && (read == null || isRead(part, read)))
                .toList();
        Set<String> omitted = new HashSet<>();
        String objection = null;
        for (Field field : fields(shape.raw()).toList()) {
            if (arriving.stream().anyMatch(each -> writes(each, field))) {
                continue;
            }
            Part part = written.stream()
                    .filter(each -> writes(each, field))
                    .findFirst()
                    .orElse(null);
            if (ignored.contains(part == null ? field.getName() : part.name())
                    || isUnlisted(shape.annotations(), part, field)
                    || shape.members().stream().anyMatch(each -> omits(each.annotations()) && isFor(each.name(), field))
                    || mapper.shape(field.getType()).annotations().has(JsonIgnoreType.class)) {
                omitted.add(field.getName());
            } else if (objection == null && !shape.raw().isRecord()) {
                objection = objection(field, part);
            }
        }
        return new FieldRule(arriving, omitted, objection);
    }

    /** The fields that hold an object's value. Kotlin and Lombok generate those with "$", as for a lazy value. */
    static Stream<Field> fields(@Nullable Class<?> type) {
        if (type == null || type.getClassLoader() == null) {
            return Stream.empty();
        }
        return Stream.concat(Arrays.stream(type.getDeclaredFields()), fields(type.getSuperclass()))
                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .filter(field -> !field.isSynthetic() && !field.getName().contains("$"));
    }

    private static boolean isRead(Part part, Map<String, Shape.Property> read) {
        // Jackson does not list the properties that it reads from the enclosing object.
        return part.annotations().flatten()
                || part.annotations().has(JsonAnyGetter.class)
                || read.containsKey(part.name())
                || read.values().stream().anyMatch(each -> each.aliases().contains(part.name()));
    }

    private static boolean writes(Part part, Field field) {
        if (part.field() != null) {
            return field.equals(part.field());
        }
        return isFor(part.accessor().getName(), field)
                || (part.annotations().has(JsonAnyGetter.class) && Map.class.isAssignableFrom(field.getType()));
    }

    /**
     * Whether a member is the field or its accessor. Jackson assigns no field to {@code traceId()}, nor to the getters
     * that Lombok and Kotlin generate for {@code isBlocked} and {@code eTag}.
     */
    private static boolean isFor(String member, Field field) {
        return member.equals(field.getName())
                || member.replaceFirst("^(get|is|set)", "").equalsIgnoreCase(field.getName());
    }

    /** Whether the class chooses its properties by an annotation, and has not chosen this one. */
    private static boolean isUnlisted(Annotations ofClass, @Nullable Part part, Field field) {
        JsonIncludeProperties listed = ofClass.get(JsonIncludeProperties.class);
        JsonAutoDetect detected = ofClass.get(JsonAutoDetect.class);
        return (listed != null && !List.of(listed.value()).contains(part == null ? field.getName() : part.name()))
                || (detected != null
                        && part == null
                        && (detected.fieldVisibility() == Visibility.NONE
                                || detected.getterVisibility() == Visibility.NONE));
    }

    private static boolean omits(Annotations member) {
        JsonIgnore ignore = member.get(JsonIgnore.class);
        JsonProperty property = member.get(JsonProperty.class);
        return (ignore != null && ignore.value())
                || (property != null
                        && (property.access() == Access.READ_ONLY || property.access() == Access.WRITE_ONLY))
                || member.has(JacksonInject.class, JsonBackReference.class);
    }

    /** Neither cure may change the name of a written field, or read it: stored values would change their meaning. */
    private static String objection(Field field, @Nullable Part part) {
        String place = field.getDeclaringClass().getName() + "." + field.getName();
        return part != null && part.field() != null
                ? "Jackson writes the field " + place + ", but does not read it. Put @JsonProperty(access = READ_ONLY)"
                        + " on it, and add another field if its value must arrive"
                : "Jackson does not map the field " + place + ". If its value must arrive, put @JsonProperty on it."
                        + " If accessors of another name carry the value, put @JsonIgnore on the field. If it is no"
                        + " part of the value, make it transient";
    }
}
