package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds types to which Jackson 2 and Jackson 3 give different JSON. The class path selects the Jackson of the default
 * mapper, so a new dependency would otherwise change the meaning of stored values. Annotations are read from class
 * files, because reflection omits those of a Jackson that is not on the class path.
 */
final class Portability {
    private final Mapper mapper;
    private final Jackson own;
    private final Jackson other;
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

    /** Objects to a class of the other Jackson, or with an annotation that only the other Jackson obeys. */
    @Nullable
    String ofDeclaration(Class<?> type, Set<String> omitted) {
        if (type.getName().startsWith(other.prefix)) {
            return objection(
                    type,
                    "is a class of " + other.name + ", but the class path selects " + own.name
                            + ". Use another type, or pass a mapper of " + other.name);
        }
        for (List<Annotation> element : annotated(type, omitted)) {
            Set<String> names = names(element, type, new TreeSet<>());
            for (String name : names) {
                if (name.startsWith(other.prefix)
                        && !names.contains(name.replace(other.prefix, own.prefix))
                        && !names.contains(JsonIgnore.class.getName())) {
                    return objection(
                            type,
                            "has @" + name + ", which is ignored because the class path selects " + own.name + ". If "
                                    + own.name + " has written your stored data, delete the annotation. Otherwise add"
                                    + " the same annotation of " + own.name);
                }
            }
        }
        return supertypes(type)
                .map(each -> ofDeclaration(each, omitted))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
    }

    /** The annotations of the class, and of each member and parameter except those of omitted fields. */
    private static List<List<Annotation>> annotated(Class<?> type, Set<String> omitted) {
        ClassModel file = classFile(type.getName(), type).orElse(null);
        if (file == null) {
            return List.of();
        }
        List<List<Annotation>> elements = new ArrayList<>(List.of(annotations(file)));
        file.fields().stream()
                .filter(field -> (field.flags().flagsMask() & (ClassFile.ACC_STATIC | ClassFile.ACC_TRANSIENT)) == 0)
                .filter(field -> !omitted.contains(field.fieldName().stringValue()))
                .forEach(field -> elements.add(annotations(field)));
        // The compiler copies the annotations of a record component to its accessor and its parameter.
        List<List<Annotation>> copies = file.fields().stream()
                .filter(field ->
                        type.isRecord() && omitted.contains(field.fieldName().stringValue()))
                .map(Portability::annotations)
                .toList();
        for (MethodModel method : file.methods()) {
            if (!omitted.contains(method.methodName().stringValue())) {
                elements.add(annotations(method));
            }
            method.findAttribute(Attributes.runtimeVisibleParameterAnnotations()).stream()
                    .flatMap(attribute -> attribute.parameterAnnotations().stream())
                    .filter(parameter -> copies.stream().noneMatch(copy -> copy.containsAll(parameter)))
                    .forEach(elements::add);
        }
        return List.copyOf(elements);
    }

    private static List<Annotation> annotations(AttributedElement element) {
        return element.findAttribute(Attributes.runtimeVisibleAnnotations())
                .map(attribute -> attribute.annotations())
                .orElse(List.of());
    }

    /** Adds the names of the annotations, and of those that they bundle. */
    private static Set<String> names(List<Annotation> annotations, Class<?> user, Set<String> names) {
        for (Annotation annotation : annotations) {
            if (names.add(name(annotation))) {
                classFile(name(annotation), user)
                        .map(Portability::annotations)
                        .filter(inner -> inner.stream()
                                .map(Portability::name)
                                .anyMatch(JacksonAnnotationsInside.class.getName()::equals))
                        .ifPresent(inner -> names(inner, user, names));
            }
        }
        return names;
    }

    private static String name(Annotation annotation) {
        return annotation.classSymbol().packageName() + "."
                + annotation.classSymbol().displayName();
    }

    private static Optional<ClassModel> classFile(String name, Class<?> user) {
        ClassLoader loader = user.getClassLoader();
        try (InputStream file = loader == null ? null : loader.getResourceAsStream(name.replace('.', '/') + ".class")) {
            return file == null ? Optional.empty() : Optional.of(ClassFile.of().parse(file.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Objects to a class with accessors such as {@code getURL()}, from which each Jackson derives another name. */
    @Nullable
    String ofNames(Shape shape) {
        if (namingLikeOther == null) {
            namingLikeOther = mapper.namingLikeOtherJackson();
        }
        List<String> here;
        List<String> there;
        try {
            here = fields(mapper.shape(shape.raw()));
            there = fields(namingLikeOther.shape(shape.raw()));
        } catch (JsonFailure | RuntimeException e) {
            return null; // one Jackson refuses the class, so it cannot misread a value
        }
        return here.equals(there)
                ? null
                : objection(
                        shape.raw(),
                        "has the fields " + without(here, there) + " with " + own.name + ", but " + without(there, here)
                                + " with " + other.name + ". Put @JsonProperty on their getters and setters, with the"
                                + " name of the Jackson that has written your stored data. If you cannot change the"
                                + " class, pass a mapper of that Jackson");
    }

    /** The names of the fields, or their positions if the class is written as an array. */
    private static List<String> fields(Shape shape) throws JsonFailure {
        JsonFormat format = shape.annotations().get(JsonFormat.class);
        Set<String> read =
                shape.kind() == Shape.Kind.FIELDS ? shape.properties().keySet() : shape.writtenNames();
        List<String> fields = new ArrayList<>();
        for (Shape.Part part : shape.parts()) {
            String name = format != null && format.shape() == JsonFormat.Shape.ARRAY
                    ? part.accessor().getName() + " at " + fields.size()
                    : part.name();
            if (!shape.removedNames().contains(part.name())) {
                fields.add(read.contains(part.name()) ? name : name + " (only written)");
            }
        }
        return fields.stream().sorted().toList();
    }

    private static List<String> without(List<String> names, List<String> common) {
        return names.stream().filter(name -> !common.contains(name)).toList();
    }

    private static String objection(Class<?> type, String reason) {
        return "JSON would depend on the version of Jackson: " + type.getName() + " " + reason;
    }
}
