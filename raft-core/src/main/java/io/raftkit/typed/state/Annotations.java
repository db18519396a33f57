package io.raftkit.typed.state;

import io.raftkit.typed.Since;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The annotations of a type, field or constant. Jackson's are found by name, so a state does not need Jackson. */
record Annotations(List<Annotation> all) {
    private static final Set<String> SUPPORTED = Set.of(
            "JsonProperty",
            "JsonAlias",
            "JsonTypeName",
            "JsonIgnoreProperties",
            "JsonInclude",
            "JsonPropertyOrder",
            "JsonPropertyDescription",
            "JsonClassDescription",
            "JsonEnumDefaultValue");

    static Annotations of(AnnotatedElement... elements) {
        return new Annotations(Arrays.stream(elements)
                .flatMap(each -> Arrays.stream(each.getAnnotations()))
                .toList());
    }

    /** The simple names of the Jackson annotations here that are not in {@link #SUPPORTED}. */
    Stream<String> unsupported() {
        return ofJackson().map(each -> each.annotationType().getSimpleName()).filter(name -> !SUPPORTED.contains(name));
    }

    Label label(String declaredName, int leastVersion, String description) {
        String name = Stream.concat(values("JsonProperty").stream(), values("JsonTypeName").stream())
                .findFirst()
                .orElse(declaredName);
        List<String> aliases =
                values("JsonAlias").stream().filter(each -> !each.equals(name)).toList();
        return new Label(name, aliases, Math.max(leastVersion, since()), description);
    }

    int since() {
        return all.stream()
                .mapToInt(each -> each instanceof Since since ? since.value() : 0)
                .max()
                .orElse(0);
    }

    List<String> values(String annotation) {
        return ofJackson()
                .filter(each -> each.annotationType().getSimpleName().equals(annotation))
                .flatMap(Annotations::value)
                .filter(each -> !each.isEmpty())
                .distinct()
                .toList();
    }

    private Stream<Annotation> ofJackson() {
        return all.stream().filter(each -> each.annotationType().getName().contains(".jackson."));
    }

    private static Stream<String> value(Annotation annotation) {
        try {
            Object value = annotation.annotationType().getMethod("value").invoke(annotation);
            return value instanceof String[] several ? Arrays.stream(several) : Stream.of(value.toString());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
