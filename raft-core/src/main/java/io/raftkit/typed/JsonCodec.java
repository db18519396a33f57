package io.raftkit.typed;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.libraries.Library;
import io.raftkit.model.Bytes;
import io.raftkit.typed.json.Jackson2Mapper;
import io.raftkit.typed.json.Jackson3Mapper;
import io.raftkit.typed.json.MappedCodec;
import java.lang.reflect.Type;

/**
 * Values as JSON, by Jackson 2 or Jackson 3: your project must have either {@code jackson-databind} on its class path.
 * Records need no annotations. A sealed interface is written with the name of the record, for instance
 * {@code {"type":"Deposit","account":"a","amount":5}}, so do not rename records whose commands are in a log.
 *
 * <p>Fields may be records, sealed interfaces, enums, primitives, strings, {@link Bytes}, values of {@code java.time},
 * optionals, arrays, collections, maps, and other classes that Jackson can read. Sets and maps keep their order. A
 * missing field is null, an empty optional, 0 or false. Objects and arrays nest at most 100 deep.
 *
 * <p>Reflection over this class needs Jackson 2, so with only Jackson 3, do not make it a bean of Spring.
 */
public final class JsonCodec<T> implements Codec<T> {
    // This class must load and its callers must compile with either Jackson alone. So it uses no Jackson class but for
    // passing it on, and the methods for a mapper of Jackson 3 are in Jackson3Codec instead of overloads here.
    private final Codec<T> codec;

    private JsonCodec(Codec<T> codec) {
        this.codec = codec;
    }

    /**
     * A codec for a record, a sealed interface of records, or a simple type such as {@code Long}. It uses Jackson 2 if
     * that is on the class path, and otherwise Jackson 3, with the same format.
     *
     * @throws IllegalArgumentException if values of the type could never be read; the message names the field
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
     * A codec with your own mapper of Jackson 2; for Jackson 3, see {@link Jackson3Codec}. Configure the mapper first.
     * The codec does not change it, but adds what it lacks to a copy.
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
                + " com.fasterxml.jackson.core:jackson-databind or tools.jackson.core:jackson-databind"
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
