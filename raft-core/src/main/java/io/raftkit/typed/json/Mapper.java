package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftkit.model.Bytes;
import java.lang.reflect.Type;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Wraps an {@code ObjectMapper} of Jackson 2 or Jackson 3. */
public abstract sealed class Mapper permits Jackson2Mapper, Jackson3Mapper {
    /** A mix-in that adds the name of the record to the values of a sealed interface. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    interface Named {}

    /** Only input above this size is checked for overlong strings, which Jackson detects only by reading them. */
    static final int LONG_TEXT_BYTES = 1 << 20;

    /** An escaped backslash, which may precede a "u", or an escaped surrogate. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u([dD]\\p{XDigit}{3}))");

    Mapper() {}

    /** Unescapes surrogates in the JSON. Jackson accepts an unpaired surrogate in a key only if it is not escaped. */
    static String withPlainSurrogates(Bytes encoded) {
        return ESCAPE.matcher(encoded.toUtf8())
                .replaceAll(escape ->
                        escape.group(1) == null ? "$0" : Character.toString(Integer.parseInt(escape.group(1), 16)));
    }

    /** Whether the application can still reconfigure this mapper. */
    abstract boolean isMutable();

    /** A copy with the same settings. */
    abstract Mapper copy();

    /**
     * A copy that reads keys, strings and numbers of any length, and keys with hash collisions or unpaired surrogates.
     */
    abstract Mapper unlimited();

    /** A copy whose parser fails for objects and arrays that nest deeper than {@code maxDepth}. */
    abstract Mapper shallow(int maxDepth);

    /**
     * A copy with the {@link Additions}. If they are strict, the copy refuses unknown fields, types and enum constants.
     */
    abstract Mapper with(Additions additions);

    /** A copy that derives the names of fields from accessors as the other version of Jackson does by default. */
    abstract Mapper namingLikeOtherJackson();

    /** Writes a value by its declared type. */
    abstract Bytes write(Type type, Object value) throws JsonFailure;

    /** Reads a value exactly as the mapper is configured. */
    abstract @Nullable Object read(Type type, Bytes encoded) throws JsonFailure;

    /**
     * Reads a value and rejects trailing tokens. A mapper with {@link Additions} consults the current
     * {@link DecodingContext}. Keeps the settings of the first call, so use it only on a copy.
     */
    abstract @Nullable Object readWhole(Type type, Bytes encoded) throws JsonFailure;

    /**
     * Whether objects and arrays nest deeper than {@code limit}. Does not recurse.
     *
     * @throws JsonFailure if the syntax is wrong, or a text, name or number is longer than Jackson reads
     */
    abstract boolean isDeeperThan(int limit, Bytes encoded) throws JsonFailure;

    /** How this mapper treats a type. */
    abstract Shape shape(Type type);

    /** Parses the first value. */
    Tree parse(Bytes encoded) throws JsonFailure {
        return parse(encoded, new Tree.Builder());
    }

    abstract Tree parse(Bytes encoded, Tree.Builder builder) throws JsonFailure;
}
