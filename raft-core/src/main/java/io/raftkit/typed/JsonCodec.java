package io.raftkit.typed;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.libraries.Library;
import io.raftkit.model.Bytes;
import io.raftkit.typed.json.Jackson2Mapper;
import io.raftkit.typed.json.Jackson3Mapper;
import io.raftkit.typed.json.MappedCodec;
import java.lang.reflect.Type;

/**
 * Encodes values as JSON with {@code jackson-databind} of Jackson 2 or Jackson 3. Records need no annotations. A sealed
 * interface is written with the name of the record, as in {@code {"type":"Deposit","amount":5}}, so do not rename
 * records whose commands are in a log. Fields may be records, sealed interfaces, enums, primitives, strings,
 * {@link Bytes}, values of {@code java.time}, optionals, arrays, collections, maps, and other classes that Jackson can
 * read. Sets and maps keep their order. A missing or null field is null, an empty optional, 0 or false.
 *
 * <h2>A value arrives equal, or is refused</h2>
 *
 * <ol>
 *   <li>Each instance field of a command, query, result or event is written and read by Jackson, or is
 *       {@code transient}, or is omitted by an annotation of Jackson. Otherwise {@link Protocol} and {@link Queries}
 *       refuse the type. A class with {@code @JsonValue} or a serializer of its own is exempt.
 *   <li>A new command, query or answer is refused if it would arrive changed: a {@code BigDecimal} or a small
 *       {@code Long} in an {@code Object}, a {@code Number} or a {@code JsonNode}, a subclass that the JSON does not
 *       name, a sorted collection with a comparator, or a Kotlin {@code object} with state.
 *   <li>{@code of} refuses a type with an annotation that the mapper would ignore, or that Jackson cannot create.
 *       Without a mapper of your own, it also refuses a type whose JSON would depend on the version of Jackson.
 *   <li>A node refuses a new command that decodes to a collection of {@code Set.copyOf} or {@code Map.copyOf}, whose
 *       order differs between JVMs. It also refuses an unknown field, a fraction in an integer field, a
 *       {@code BitSet} with bits, and objects or arrays that nest more than 100 deep.
 * </ol>
 *
 * <p>Each refusal names the field or class, and its cure. The rules never affect decoding. In {@code apply}, a timer or
 * a snapshot, a value that breaks them is encoded nevertheless, and the node reports a risk.
 *
 * <h2>Changes of a type</h2>
 *
 * <p>The schema consists of the names and types in the JSON. You can widen {@code int} to {@code long} or
 * {@code double}, {@code long} to {@code BigDecimal}, {@code T} to {@code Optional<T>}, an enum to {@code String}, and
 * {@code Set} to {@code List}. A primitive with {@link Since} must stay a primitive. The schema does not describe an
 * {@code Object}, nor anything with a deserializer or an annotation that changes its structure.
 *
 * <p>An unknown field is ignored if it is null, is in a result, or is in a command that an earlier version has checked.
 * Outside commands, it is also ignored if your mapper or {@code ignoreUnknown = true} says so. In a snapshot, it is
 * ignored if it is empty or the snapshot is of an earlier version. A snapshot is refused if a field looks renamed. To
 * refuse every value that lacks a field, use {@code @JsonProperty(required = true)}.
 *
 * <p>Your own mapper keeps its names, modules and formats, also those that lose something, such as times in
 * milliseconds. The codec adds the types above if the mapper has no format for them. Reflection over this class needs
 * Jackson 2, so with only Jackson 3, do not make it a Spring bean.
 */
public final class JsonCodec<T> implements Codec<T> {
    // This class must load, and its callers must compile, with only one Jackson version on the class path. So it only
    // forwards Jackson objects, and the factories for Jackson 3 are in Jackson3Codec instead of being overloads here.
    private final Codec<T> codec;

    private JsonCodec(Codec<T> codec) {
        this.codec = codec;
    }

    /**
     * A codec for a record, a sealed interface of records, or a simple type such as {@code Long}. It uses Jackson 2 if
     * that is on the class path, and otherwise Jackson 3.
     *
     * @throws IllegalArgumentException if values of the type could never be read, or the two versions of Jackson would
     *     read them differently; the message names the field
     * @throws IllegalStateException if Jackson is missing
     */
    public static <T> JsonCodec<T> of(Class<T> type) {
        return standard(type);
    }

    /** Like {@link #of(Class)}, for a type such as {@code List<Transfer>}. */
    public static <T> JsonCodec<T> of(GenericType<T> type) {
        return standard(type.type());
    }

    /**
     * A codec with your own mapper of Jackson 2; for Jackson 3, see {@link Jackson3Codec}. Configure the mapper before
     * you use the codec or put it into a {@link Protocol}. The first use throws {@link IllegalStateException} if the
     * mapper cannot create the type. The codec does not modify the mapper: it extends a copy.
     *
     * @throws IllegalArgumentException if values of the type could never be read; the message names the field
     */
    public static <T> JsonCodec<T> of(Class<T> type, ObjectMapper mapper) {
        return new JsonCodec<>(MappedCodec.custom(type, Jackson2Mapper.of(mapper)));
    }

    /** Like {@link #of(Class, ObjectMapper)}, for a type such as {@code List<Transfer>}. */
    public static <T> JsonCodec<T> of(GenericType<T> type, ObjectMapper mapper) {
        return new JsonCodec<>(MappedCodec.custom(type.type(), Jackson2Mapper.of(mapper)));
    }

    private static <T> JsonCodec<T> standard(Type type) {
        if (isPresent("com.fasterxml.jackson.databind.ObjectMapper")) {
            return new JsonCodec<>(MappedCodec.standard(type, Jackson2Mapper.standard(type)));
        }
        if (isPresent("tools.jackson.databind.ObjectMapper")) {
            return new JsonCodec<>(MappedCodec.standard(type, Jackson3Mapper.standard(type)));
        }
        throw new IllegalStateException("JsonCodec needs Jackson: add the dependency"
                + " tools.jackson.core:jackson-databind or com.fasterxml.jackson.core:jackson-databind"
                + Library.flagFor("com.fasterxml.jackson.databind (or tools.jackson.databind)"));
    }

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, false, JsonCodec.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    Codec<T> mapped() {
        return codec;
    }

    @Override
    public Bytes encode(T value) {
        return codec.encode(value);
    }

    @Override
    public T decode(Bytes encoded) {
        return codec.decode(encoded);
    }

    @Override
    public int check(Bytes encoded) {
        return codec.check(encoded);
    }

    @Override
    public T decodeEarlier(Bytes encoded) {
        return codec.decodeEarlier(encoded);
    }

    @Override
    public T decodeLegacy(Bytes encoded) {
        return codec.decodeLegacy(encoded);
    }

    @Override
    public boolean isThreadSafe() {
        return codec.isThreadSafe();
    }
}
