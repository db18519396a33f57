package io.raftkit.typed;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.libraries.Library;
import io.raftkit.model.Bytes;
import io.raftkit.typed.json.Jackson2Mapper;
import io.raftkit.typed.json.Jackson3Mapper;
import io.raftkit.typed.json.MappedCodec;
import java.lang.reflect.Type;

/**
 * Encodes values as JSON with Jackson 2 or Jackson 3. Your project needs {@code jackson-databind} of either version on
 * its class path. Records need no annotations. A sealed interface is written with the name of the record, for instance
 * {@code {"type":"Deposit","account":"a","amount":5}}, so do not rename records whose commands are in a log.
 *
 * <p>Fields may be records, sealed interfaces, enums, primitives, strings, {@link Bytes}, values of {@code java.time},
 * optionals, arrays, collections, maps, and other classes that Jackson can read. Sets and maps keep their order. A
 * missing field is null, an empty optional, 0 or false. In a command, objects and arrays nest at most 100 deep.
 *
 * <p>{@code Map.of}, {@code Set.of}, their {@code copyOf} and the unmodifiable collectors have a different order in
 * each JVM. Except in commands, they are sorted by the text of their keys or elements; a class that is not a record
 * needs a stable {@code toString()} for that. The order stays random in their {@code keySet()} and {@code values()},
 * with your own serializer or {@code @JsonAnyGetter}, and if your mapper writes the class of the collection.
 *
 * <p>Reflection over this class needs Jackson 2, so with only Jackson 3, do not make it a Spring bean.
 *
 * <p>Methods of a record such as {@code isEmpty()} are written only if they have {@code @JsonProperty}, or if the value
 * cannot be decoded correctly without them. To find that out, {@link #encode} reads values of such types back.
 * {@link Bytes} and values of {@code java.time} can be keys of maps. Sorted sets and maps come back in their natural
 * order. Outside snapshots, Jackson's own limits apply too, such as 50,000 characters for a key.
 *
 * <p>An unknown field is ignored if it is null, is in a result, or is in a command that an earlier version has checked.
 * Outside commands, it is also ignored if your mapper or {@code ignoreUnknown = true} says so. While a node restores a
 * snapshot, it is also ignored if it is empty or the snapshot is of an earlier version, unless it looks renamed.
 *
 * <p>A client refuses a result or answer in which a field looks renamed, even with a lenient mapper: a record lacks a
 * primitive field, and has an unknown field of the same JSON type whose value is not zero or false. Removing one such
 * field and adding another gives the same bytes, and is refused too. Adding a field is more common than renaming one,
 * so the client reads a missing field as unset if it is not primitive, has {@link Since}, is omitted at its default,
 * or its class has {@code ignoreUnknown = true}. Events are not checked, because they outlive the fields of their
 * release. To refuse every value that lacks a field of a record, use {@code @JsonProperty(required = true)}.
 *
 * <p>{@link #check} rejects a fraction such as 5.99 in an integer field, whereas {@link #decode} truncates it. When
 * called while a node applies a command, {@code check} accepts the fraction too.
 *
 * <h2>Types that are refused</h2>
 *
 * <p>{@code of} examines every type that a value can contain, except in fields with {@code @JsonDeserialize}. If
 * Jackson cannot create a field or subtype, {@link #encode} refuses only the values that use it.
 *
 * <ul>
 *   <li>Without a mapper of your own, a type whose JSON would depend on the version of Jackson: one with a class or a
 *       databind annotation of the Jackson that is not used, or with a property such as that of {@code getURL()} and
 *       {@code setURL(..)} that has no name in {@code @JsonProperty}. Classes behind {@code @JsonValue}, {@code
 *       @JsonUnwrapped} or a field's {@code @JsonTypeInfo} are not examined.
 *   <li>Two subtypes with one name: rename one by {@code @JsonTypeName}. If a log has such commands, keep the name
 *       on the subtype that those commands were decoded as.
 *   <li>An interface or abstract class that is not sealed: seal it, or use {@code @JsonTypeInfo}.
 *   <li>A class that Jackson cannot create: use a record or {@code @JsonCreator}.
 *   <li>A class with getters, but no field that Jackson can set: {@link #encode} refuses values that come back changed.
 *   <li>A class with a field that Jackson does not read back, such as {@code isBlocked} with only the getter {@code
 *       isBlocked()}: a new command that would lose its value is refused. Put {@code @JsonProperty} on the field.
 *       The queries of a {@link TypedClient} are checked too. Results, snapshots and other values are not, nor are
 *       subtypes that the mapper cannot list.
 *   <li>A private field without a getter, likewise, if it holds data while a decoded copy keeps the initial value.
 *       A field is exempt if it is transient, has a Jackson annotation or "cache" in its name, is ignored by
 *       {@code equals}, is computed by a getter, only indexes values of other fields, or has the type of a getter or
 *       setter that is excluded from the JSON. If the class has other methods than getters and setters, they may
 *       compute the field, so it counts only if an accessor has its name or a constructor has a spare parameter of its
 *       type. A local value that a constructor, a setter or another class assigns looks like data: make it transient.
 *   <li>A {@code BitSet} with bits in a command: use {@code long[]}. Elsewhere it keeps its bits.
 *   <li>A key of a map that cannot be created from a string: use a list of records, or give the key a {@code
 *       @JsonValue} and a constructor that takes it. A key with such a constructor, but with neither {@code @JsonValue}
 *       nor its own {@code toString()}, is refused only by {@link #encode}.
 *   <li>An optional of an optional: put one into a record. If your mapper reads optionals, the type is accepted, but
 *       loses one of its two empty values.
 * </ul>
 *
 * <h2>Types that change in a round trip</h2>
 *
 * <ul>
 *   <li>{@code Object}, {@code Number} and missing type arguments come back as maps, lists, strings and the smallest
 *       type of number that fits. Declare the exact type.
 *   <li>{@code ConcurrentMap}, {@code Hashtable} and other maps without an order come back in the order of hash codes,
 *       which for enums differs between nodes. Declare them as {@code Map}.
 *   <li>A subclass of a class that is not abstract comes back as the declared class, to which its fields are unknown.
 *       Make that class abstract and sealed.
 * </ul>
 *
 * <h2>Your own mapper</h2>
 *
 * <ul>
 *   <li>Your names, modules and formats stay, also those that lose something, such as times in milliseconds. The types
 *       above are added where the mapper has no format for them. Offsets and zones are kept, where Jackson would
 *       convert to UTC.
 *   <li>Unknown fields, subtypes and enum constants in commands are refused even if the mapper is lenient. That holds
 *       for the commands of a {@link Protocol}, also if your own codec wraps this one, and for {@link #check}.
 *   <li>Everywhere else, as in snapshots, maps, queries and results, {@link #decode} is as lenient as your mapper.
 *       {@link #decodeEarlier} always ignores unknown fields, and {@link #decodeLegacy} uses only your mapper.
 *   <li>With Jackson 2, {@code FAIL_ON_NULL_FOR_PRIMITIVES} and {@code FAIL_ON_MISSING_CREATOR_PROPERTIES} refuse
 *       missing fields if you enable them, until a field has {@link Since}. With Jackson 3, the first is always off.
 * </ul>
 *
 * <p>Commands that were appended below feature level 2 are read by your mapper as it is, or by a default mapper if you
 * passed none. The default mapper refuses nested sealed interfaces, {@code Bytes}, {@code java.time} and optionals,
 * iterates sets by hash code, and accepts 1,000 levels of nesting.
 *
 * <h2>Checks and schemas</h2>
 *
 * <p>In a state machine on bytes, call {@link #check} from the state machine's {@code check}. Map keys must be valid
 * Unicode. In snapshots, any string can be a key from feature level 3 on. If a command would lose the value of a field,
 * {@code propose} throws {@code IllegalArgumentException}, and a node answers such JSON with
 * {@code InvalidRequestException}. To fix the class, annotate the field with {@code @JsonProperty}, without a name.
 * This adds a JSON field, and leaves the meaning of committed commands unchanged.
 *
 * <p>The schema consists of the names and types in the JSON: you can reorder fields, and move or rename classes whose
 * names are not written. You can widen {@code int} to {@code long} or {@code double}, {@code long} to
 * {@code BigDecimal}, {@code T} to {@code Optional<T>}, an enum to {@code String}, and {@code Set} to {@code List}. A
 * primitive with {@code @Since} must stay a primitive. RaftKit cannot inspect some parts of a value, so there it
 * detects neither a schema change nor a fraction sent for an integer. These parts are fields of type {@code Object},
 * and anything with a custom deserializer, {@code @JsonValue}, {@code @JsonFormat}, {@code @JsonAnySetter},
 * {@code @JsonUnwrapped}, {@code defaultImpl} or case-insensitive names.
 *
 * <h2>Kotlin</h2>
 *
 * <p>Without {@code jackson-module-kotlin}, a data class needs {@code @JvmRecord} or a default for every property; in
 * the second case, a property such as {@code isBlocked} also needs {@code @field:JsonProperty}. An {@code object} is
 * decoded as its singleton. If it inherits a {@code var}, or a property whose value differs between instances, it is
 * decoded as a second instance that holds the sent values: match it with {@code is}, or make it a {@code data object}.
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
     * the codec's first use, which throws {@link IllegalStateException} if the mapper cannot create the type. The codec
     * does not modify the mapper: it extends a copy for types that the mapper does not support.
     *
     * @throws IllegalArgumentException if values of the type would change in a round trip; the message names the field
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
