package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkit.model.Bytes;
import java.lang.annotation.Annotation;
import java.lang.reflect.Member;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The features that must be added to a mapper so that it can read back what it writes. A format that the mapper already
 * has is never replaced, so nodes and clients that use the unmodified mapper stay compatible.
 *
 * @param values the types that the mapper cannot handle as values
 * @param keys the types that the mapper cannot handle as map keys
 * @param optionals whether the mapper cannot handle optionals
 * @param zones whether to write and keep offsets and zones, which Jackson's own formats replace by UTC
 * @param types what the {@link TypeAnalysis} found for the types of one codec
 * @param isStrict whether the rules for commands replace the mapper's own leniency
 */
record Additions(
        List<Scalar<?>> values,
        List<Scalar<?>> keys,
        boolean optionals,
        boolean zones,
        Findings types,
        boolean isStrict) {
    /** All additions, for the standard mapper, which is used when the application supplies none. */
    static final Additions ALL = new Additions(Scalar.ALL, Scalar.ALL, true, false, Findings.NONE, true);

    private static final List<Class<? extends Annotation>> EXPLICIT = List.of(
            JsonProperty.class,
            JsonGetter.class,
            JsonAnyGetter.class,
            JsonValue.class,
            JsonKey.class,
            JsonIgnore.class);

    /** Round-trips sample values to find out which types a user's mapper does not support. */
    static Additions lackedBy(Mapper mapper) {
        List<Scalar<?>> values = Scalar.ALL.stream()
                .filter(each -> !readsBack(mapper, each.type(), each.exampleValue()))
                .toList();
        List<Scalar<?>> keys = Scalar.ALL.stream()
                .filter(each -> !readsBack(
                        mapper,
                        new Parameterized(Map.class, List.of(each.type(), String.class)),
                        new HashMap<>(Map.of(each.exampleValue(), ""))))
                .toList();
        boolean optionals =
                !readsBack(mapper, new Parameterized(Optional.class, List.of(String.class)), Optional.of("a"));
        boolean zones = readsIso(mapper, Scalar.ZONED) && readsIso(mapper, Scalar.OFFSET);
        return new Additions(values, keys, optionals, zones, Findings.NONE, true);
    }

    private static boolean readsBack(Mapper mapper, Type type, Object value) {
        try {
            return mapper.read(type, mapper.write(type, value)) != null;
        } catch (JsonFailure | RuntimeException e) {
            return false;
        }
    }

    private static boolean readsIso(Mapper mapper, Scalar<?> scalar) {
        try {
            return mapper.read(scalar.type(), Bytes.utf8('"' + scalar.example() + '"')) != null;
        } catch (JsonFailure | RuntimeException e) {
            return false;
        }
    }

    Additions with(Findings found) {
        return new Additions(values, keys, optionals, zones, found, isStrict);
    }

    Additions lenient() {
        return new Additions(values, keys, optionals, zones, types, false);
    }

    /** Whether to omit a getter-like record method, such as {@code isEmpty()}, that has no Jackson annotation. */
    boolean hides(@Nullable Member member, Predicate<Class<? extends Annotation>> isAnnotated) {
        return member != null
                && types.getters().contains(member)
                && EXPLICIT.stream().noneMatch(isAnnotated);
    }

    /** Maps a declared set or map class to an implementation that iterates in insertion order, not in hash order. */
    static Class<?> ordered(Class<?> declared) {
        if (declared == Set.class || declared == AbstractSet.class || declared == HashSet.class) {
            return LinkedHashSet.class;
        }
        boolean isMap = declared == Map.class || declared == AbstractMap.class || declared == HashMap.class;
        return isMap ? LinkedHashMap.class : declared;
    }

    private record Parameterized(Class<?> raw, List<Type> arguments) implements ParameterizedType {
        @Override
        public Type[] getActualTypeArguments() {
            return arguments.toArray(Type[]::new);
        }

        @Override
        public Type getRawType() {
            return raw;
        }

        @Override
        public @Nullable Type getOwnerType() {
            return null;
        }
    }
}
