package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a type to which Jackson 2 and Jackson 3 give different JSON. The class path selects the Jackson of the
 * default mapper, so a new dependency would otherwise change the meaning of stored values.
 */
final class Portability {
    private static final Pattern DESCRIPTOR = Pattern.compile("L([a-z/]+/databind/annotation/\\w+);");

    private final Mapper mapper;
    private final Jackson own;
    private final Jackson other;
    private final Set<Class<?>> checked = new HashSet<>();
    private @Nullable Mapper namingLikeOther;

    private record Jackson(String name, String prefix) {
        static final Jackson TWO = new Jackson("Jackson 2", "com.fasterxml.jackson.databind.");
        static final Jackson THREE = new Jackson("Jackson 3", "tools.jackson.databind.");
    }

    Portability(Mapper mapper) {
        boolean isTwo = mapper instanceof Jackson2Mapper;
        this.mapper = mapper;
        this.own = isTwo ? Jackson.TWO : Jackson.THREE;
        this.other = isTwo ? Jackson.THREE : Jackson.TWO;
    }

    /** Refuses a class of the other Jackson, or a class with an annotation that only the other Jackson obeys. */
    void checkDeclaration(Class<?> type) {
        if (type.getName().startsWith(other.prefix)) {
            throw refusal(
                    type,
                    "is a class of " + other.name + ", but the class path selects " + own.name
                            + ". Use another type, or pass a mapper of " + other.name);
        }
        if (type.getName().startsWith("java.") || !checked.add(type)) {
            return;
        }
        elements(type).forEach(element -> checkAnnotations(type, annotationsOf(element, new TreeSet<>())));
        checkAnnotations(type, annotationsInClassFile(type));
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .forEach(this::checkDeclaration);
    }

    private static Stream<AnnotatedElement> elements(Class<?> type) {
        try {
            Stream<AnnotatedElement> executables = Stream.<Executable[]>of(
                            type.getDeclaredConstructors(), type.getDeclaredMethods())
                    .flatMap(Arrays::stream)
                    .flatMap(each -> Stream.concat(Stream.of(each), Arrays.stream(each.getParameters())));
            return Stream.of(Stream.of(type), Arrays.stream(type.getDeclaredFields()), executables)
                    .flatMap(each -> each);
        } catch (NoClassDefFoundError e) { // a member names an absent class, so no Jackson can see the members
            return Stream.of(type);
        }
    }

    private void checkAnnotations(Class<?> type, Set<String> names) {
        for (String name : names) {
            if (name.startsWith(other.prefix) && !names.contains(name.replace(other.prefix, own.prefix))) {
                throw refusal(
                        type,
                        "has @" + name + ", which is ignored because the class path selects " + own.name + ". If "
                                + own.name + " has written your stored data, delete the annotation. Otherwise add the"
                                + " same annotation of " + own.name);
            }
        }
    }

    /** Adds the names of the annotations, and of those that they bundle. */
    private static Set<String> annotationsOf(AnnotatedElement element, Set<String> names) {
        for (Annotation annotation : element.getDeclaredAnnotations()) {
            Class<?> type = annotation.annotationType();
            if (names.add(type.getName()) && type.isAnnotationPresent(JacksonAnnotationsInside.class)) {
                annotationsOf(type, names);
            }
        }
        return names;
    }

    /** Reflection omits the annotations of a Jackson that is no longer on the class path. */
    private static Set<String> annotationsInClassFile(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return DESCRIPTOR
                    .matcher(file == null ? "" : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .results()
                    .map(found -> found.group(1).replace('/', '.'))
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Refuses a class with accessors such as {@code getURL()}, from which each Jackson derives another name. */
    void checkNames(Class<?> type) {
        if (namingLikeOther == null) {
            namingLikeOther = mapper.namingLikeOtherJackson();
        }
        Set<String> here;
        Set<String> there;
        try {
            here = mappedNames(mapper.shape(type));
            there = mappedNames(namingLikeOther.shape(type));
        } catch (JsonFailure | RuntimeException e) {
            return; // one Jackson refuses the class, so it cannot misread a value
        }
        if (!here.equals(there)) {
            throw refusal(
                    type,
                    "has the fields " + without(here, there) + " with " + own.name + ", but " + without(there, here)
                            + " with " + other.name + ". Put @JsonProperty on their getters and setters, with the"
                            + " name of the Jackson that has written your stored data. If you cannot change the"
                            + " class, pass a mapper of that Jackson");
        }
    }

    private static Set<String> mappedNames(Shape shape) throws JsonFailure {
        Set<String> names = new TreeSet<>(shape.writtenNames());
        names.retainAll(shape.properties().keySet());
        return names;
    }

    private static Set<String> without(Set<String> names, Set<String> common) {
        Set<String> rest = new TreeSet<>(names);
        rest.removeAll(common);
        return rest;
    }

    private static IllegalArgumentException refusal(Class<?> type, String reason) {
        return new IllegalArgumentException(
                "JSON would depend on the version of Jackson: " + type.getName() + " " + reason);
    }
}
