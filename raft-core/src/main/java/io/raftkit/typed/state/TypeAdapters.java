package io.raftkit.typed.state;

import static java.util.function.Predicate.not;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the {@link TypeAdapter} for a type. Rejects any type that a snapshot might not restore unchanged. */
final class TypeAdapters {
    private static final String PERSISTENT_MAP = "io.raftkit.snapshot.PersistentMap";

    /** Stops the endless expansion of a recursive generic record such as {@code Nest<T>(Nest<List<T>> inner)}. */
    private static final int MAX_TYPE_DEPTH = 100;

    private record Applied(Class<?> type, List<TypeAdapter> arguments) {}

    private final Map<Applied, RecordAdapter> records = new LinkedHashMap<>();
    private int depth;

    private TypeAdapters() {}

    static TypeAdapter of(Type type) {
        TypeAdapters adapters = new TypeAdapters();
        TypeAdapter adapter = adapters.of(type, Map.of(), "the state");
        adapters.records.values().forEach(ConstructorCheck::run);
        return adapter;
    }

    static IllegalArgumentException refusal(String place, String reason) {
        return new IllegalArgumentException(
                "the declared state would not come back equal from a snapshot: " + place + " " + reason);
    }

    private TypeAdapter of(Type type, Map<Type, TypeAdapter> variables, String place) {
        if (type instanceof WildcardType wildcard) {
            return of(wildcard.getUpperBounds()[0], variables, place);
        }
        if (type instanceof ParameterizedType generic) {
            List<TypeAdapter> arguments = Arrays.stream(generic.getActualTypeArguments())
                    .map(each -> of(each, variables, place))
                    .toList();
            return ofClass((Class<?>) generic.getRawType(), arguments, place);
        }
        if (type instanceof Class<?> plain && plain.getTypeParameters().length == 0) {
            return ofClass(plain, List.of(), place);
        }
        if (type instanceof GenericArrayType) {
            throw refusal(place, "is an array. Use List");
        }
        TypeAdapter bound = variables.get(type);
        if (bound == null) {
            throw refusal(place, "has the incomplete type " + type.getTypeName() + ". Name its type arguments");
        }
        return bound;
    }

    private TypeAdapter ofClass(Class<?> type, List<TypeAdapter> arguments, String place) {
        SimpleAdapter simple = SimpleAdapter.of(type);
        if (simple != null) {
            return simple;
        }
        if (type == List.class || type == Set.class || type == SequencedSet.class) {
            return new CollectionAdapter(type != List.class, type == SequencedSet.class, arguments.get(0));
        }
        if (type == Map.class || type == SequencedMap.class) {
            return new MapAdapter(
                    new PlainMaps(arguments.get(0), type == SequencedMap.class), arguments.get(0), arguments.get(1));
        }
        if (type == Optional.class) {
            if (arguments.get(0) instanceof OptionalAdapter) {
                throw refusal(place, "is an Optional of an Optional. Put one into a record");
            }
            return new OptionalAdapter(Optional.empty(), arguments.get(0));
        }
        if (type == OptionalInt.class) {
            return new OptionalAdapter(OptionalInt.empty(), ofClass(Integer.class, arguments, place));
        }
        if (type == OptionalLong.class) {
            return new OptionalAdapter(OptionalLong.empty(), ofClass(Long.class, arguments, place));
        }
        if (type == OptionalDouble.class) {
            return new OptionalAdapter(OptionalDouble.empty(), ofClass(Double.class, arguments, place));
        }
        try {
            if (type.getName().equals(PERSISTENT_MAP)) {
                Class<?> kind = Class.forName(PERSISTENT_MAP + "Kind", true, type.getClassLoader());
                return new MapAdapter(
                        (MapKind) open(kind.getDeclaredConstructor(), kind).newInstance(),
                        arguments.get(0),
                        arguments.get(1));
            }
            AccessibleObject jsonValue = type.isInterface() ? null : ValueClass.accessorOf(type);
            if (jsonValue != null) {
                refuseAny(
                        type.getSimpleName(),
                        Annotations.of(type, jsonValue).unsupported().filter(not("JsonValue"::equals)));
            }
            if (type.isEnum()) {
                return ofEnum(type, jsonValue);
            }
            if (jsonValue != null) {
                return ofValueClass(type, jsonValue, place + " uses " + type.getSimpleName() + ", which");
            }
            if (type.isRecord()) {
                RecordAdapter known = records.get(new Applied(type, arguments));
                return known != null ? known : ofRecord(type, arguments);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot examine " + type.getName(), e);
        }
        if (type.isInterface() && type.isSealed()) {
            return ofSealed(type, arguments, place);
        }
        throw refusal(place, "uses the unsupported type " + type.getTypeName() + ". " + remedy(type));
    }

    private static String remedy(Class<?> type) {
        if (Map.class.isAssignableFrom(type)) {
            return "Declare it as PersistentMap, which is sorted, or as SequencedMap or Map";
        }
        if (type == byte[].class) {
            return "Declare it as Bytes";
        }
        if (type.isArray() || Collection.class.isAssignableFrom(type)) {
            return "Declare it as List, SequencedSet or Set";
        }
        if (type.getName().contains(".jackson.databind.")) {
            return "A JsonNode is mutable: store its JSON text in a String";
        }
        return type == Object.class || type == Number.class
                ? "Declare the exact type, or store JSON text in a String"
                : "If the type is yours, make it a record or a sealed interface of records. Otherwise store its content"
                        + " in a simple value, such as String, Instant or Bytes";
    }

    private SimpleAdapter ofValueClass(Class<?> type, AccessibleObject jsonValue, String place) {
        SimpleAdapter adapter = ValueClass.adapter(type, jsonValue, place);
        for (Field field : ValueClass.members(type, Class::getDeclaredFields).toList()) {
            if (!Modifier.isStatic(field.getModifiers()) && !isSimpleAndFinal(field, place)) {
                throw refusal(
                        place,
                        "has @JsonValue and the field " + field.getName()
                                + ". Give it only final fields of simple types, enums or classes with @JsonValue");
            }
        }
        return adapter;
    }

    private boolean isSimpleAndFinal(Field field, String place) {
        boolean isSimple =
                ++depth <= MAX_TYPE_DEPTH && of(field.getGenericType(), Map.of(), place) instanceof TextAdapter;
        depth--;
        return isSimple && Modifier.isFinal(field.getModifiers());
    }

    private static TypeAdapter ofEnum(Class<?> type, @Nullable AccessibleObject jsonValue) throws NoSuchFieldException {
        SimpleAdapter code = jsonValue == null ? null : ValueClass.contentOf(jsonValue, type.getSimpleName());
        int since = annotations(type.getSimpleName(), type).since();
        List<?> constants = List.of(type.getEnumConstants());
        List<Label> labels = new ArrayList<>();
        for (Object constant : constants) {
            String name = ((Enum<?>) constant).name();
            String place = "the constant " + type.getSimpleName() + "." + name;
            Label label = annotations(place, type.getField(name)).label(name, since, place);
            if (jsonValue != null && code != null) {
                Object content = ValueClass.read(jsonValue, constant);
                if (content == null) {
                    throw refusal(place, "has the @JsonValue null. Give it a value");
                }
                label = new Label(code.writer().apply(content), label.aliases(), label.since(), place);
            }
            labels.add(label);
        }
        return new EnumAdapter(type, constants, distinct(labels), code == null || code.isQuoted());
    }

    private TypeAdapter ofRecord(Class<?> type, List<TypeAdapter> arguments) throws ReflectiveOperationException {
        if (++depth > MAX_TYPE_DEPTH) {
            throw refusal(type.getSimpleName(), "contains itself with ever longer type arguments");
        }
        RecordComponent[] components = type.getRecordComponents();
        Constructor<?> constructor = type.getDeclaredConstructor(
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        requirePlain(type, type.getDeclaredMethods());
        requirePlain(
                type,
                Arrays.stream(type.getDeclaredConstructors())
                        .filter(each -> !each.equals(constructor))
                        .toArray(AnnotatedElement[]::new));
        Set<String> removed = Set.copyOf(annotations(type.getSimpleName(), type).values("JsonIgnoreProperties"));
        List<Field> fields = new ArrayList<>();
        List<Label> labels = new ArrayList<>();
        for (int i = 0; i < components.length; i++) {
            String name = components[i].getName();
            String place = "the field " + type.getSimpleName() + "." + name;
            fields.add(open(type.getDeclaredField(name), type));
            labels.add(annotations(
                            place,
                            fields.get(i),
                            components[i].getAccessor(),
                            constructor.getParameters()[i])
                    .label(name, 0, place));
            if (removed.contains(labels.get(i).name())) {
                throw refusal(place, "is listed in @JsonIgnoreProperties. Remove it there, or from the record");
            }
        }
        List<TypeAdapter> parts = new ArrayList<>();
        RecordAdapter adapter = new RecordAdapter(open(constructor, type), fields, distinct(labels), removed, parts);
        records.put(new Applied(type, arguments), adapter);
        Map<Type, TypeAdapter> variables = bind(type.getTypeParameters(), arguments);
        for (int i = 0; i < components.length; i++) {
            parts.add(
                    of(components[i].getGenericType(), variables, labels.get(i).description()));
        }
        depth--;
        return adapter;
    }

    private TypeAdapter ofSealed(Class<?> type, List<TypeAdapter> arguments, String place) {
        SealedAdapter adapter = new SealedAdapter(type, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        addSubtypes(adapter, new Applied(type, arguments), 0, place);
        return new SealedAdapter(type, adapter.classes(), distinct(adapter.labels()), adapter.parts());
    }

    private void addSubtypes(SealedAdapter adapter, Applied applied, int since, String place) {
        Class<?> type = applied.type();
        String name = type.getSimpleName();
        Label label = annotations(name, type).label(name, since, "the type " + name);
        if (type.isInterface() && type.isSealed()) {
            for (Class<?> subtype : type.getPermittedSubclasses()) {
                addSubtypes(adapter, specialize(applied, subtype, place), label.since(), place);
            }
        } else if (!adapter.classes().contains(type)) {
            adapter.classes().add(type);
            adapter.labels().add(label);
            adapter.parts().add(ofClass(type, applied.arguments(), place));
        }
    }

    /** A subtype, with the type arguments that follow from those of its interface. */
    private Applied specialize(Applied parent, Class<?> subtype, String place) {
        Map<Type, TypeAdapter> variables = new HashMap<>();
        for (Type implemented : subtype.getGenericInterfaces()) {
            if (implemented instanceof ParameterizedType generic
                    && generic.getRawType().equals(parent.type())) {
                variables.putAll(bind(generic.getActualTypeArguments(), parent.arguments()));
            }
        }
        return new Applied(
                subtype,
                Arrays.stream(subtype.getTypeParameters())
                        .map(each -> of(each, variables, place))
                        .toList());
    }

    private static Map<Type, TypeAdapter> bind(Type[] variables, List<TypeAdapter> arguments) {
        Map<Type, TypeAdapter> bound = new HashMap<>();
        for (int i = 0; i < variables.length; i++) {
            bound.put(variables[i], arguments.get(i));
        }
        return bound;
    }

    private static Annotations annotations(String place, AnnotatedElement... elements) {
        Annotations found = Annotations.of(elements);
        refuseAny(place, found.unsupported());
        return found;
    }

    private static void requirePlain(Class<?> type, AnnotatedElement[] members) {
        refuseAny(
                type.getSimpleName(),
                Annotations.of(members).unsupported().filter(Set.of("JsonValue", "JsonCreator")::contains));
    }

    private static void refuseAny(String place, Stream<String> annotations) {
        annotations.findFirst().ifPresent(name -> {
            throw refusal(place, "has @" + name + ", which a state does not support. Use a type without it");
        });
    }

    private static List<Label> distinct(List<Label> labels) {
        Set<String> names = new HashSet<>();
        for (Label label : labels) {
            if (!names.add(label.name()) || !label.aliases().stream().allMatch(names::add)) {
                throw refusal(
                        label.description(), "has a JSON name or alias that is already in use. Choose a unique name");
            }
        }
        return List.copyOf(labels);
    }

    static <T extends AccessibleObject> T open(T member, Class<?> owner) {
        if (!member.trySetAccessible()) {
            throw refusal(
                    owner.getName(),
                    "is not accessible. Add \"opens " + owner.getPackageName()
                            + " to io.raftkit.core;\" to module-info.java");
        }
        return member;
    }
}
