package io.raftkit.typed;

import io.raftkit.model.Bytes;
import java.util.function.Function;

/**
 * Converts values to bytes and back. Commands stay in the log: a later version of the application must still read those
 * that earlier ones have written.
 *
 * <p>{@link #encode} and {@link #decode} are enough for any format. The other methods let the types of
 * commands change from one {@code RaftNodeBuilder.applicationVersion} to the next.
 */
public interface Codec<T> {
    /** Text, as UTF-8. */
    Codec<String> TEXT = new Codec<>() {
        @Override
        public Bytes encode(String value) {
            return Bytes.utf8(value);
        }

        @Override
        public String decode(Bytes encoded) {
            return encoded.toUtf8();
        }

        @Override
        public boolean isThreadSafe() {
            return true;
        }
    };

    /** The encoded form of a value. */
    Bytes encode(T value);

    /**
     * Reads the result of {@link #encode}. The same bytes must give the same outcome on every node, so limit the depth
     * of nested values instead of relying on the size of the stack. Refuse a field that this version does not know: it
     * may be a new one that other nodes act on.
     *
     * @throws IllegalArgumentException if the bytes do not encode such a value; the message names type and field
     */
    T decode(Bytes encoded);

    /**
     * Checks a command before it is appended to the log. It must refuse all bytes that {@link #decode} refuses. By
     * default, it decodes them and returns 0.
     *
     * @return the application version that every member needs to read these bytes: the highest {@link Since} of the
     *     types, fields and enum constants that occur in them, also of a field that is written as null; 0 if there is
     *     none
     * @throws IllegalArgumentException if the bytes do not encode such a value
     */
    default int check(Bytes encoded) {
        T unused = decode(encoded);
        return 0;
    }

    /**
     * Reads a command that an earlier version of the application has checked. Like {@link #decode}, but ignores unknown
     * fields at any depth, because they have been removed since. Unknown types and enum constants are still refused.
     * Clients read results with it too, because those may come from another version.
     *
     * @throws IllegalArgumentException if the bytes do not encode such a value; the message names type and field
     */
    default T decodeEarlier(Bytes encoded) {
        return decode(encoded);
    }

    /**
     * Reads a command that was appended below feature level 2. It must accept and refuse exactly the bytes that this
     * codec did in releases of RaftKit without that level, and give the same values: a command that was refused then
     * must not count in a replay. Only a codec whose {@link #decode} has changed since needs to override it.
     * It also reads the queries and results that the other methods refuse.
     *
     * @throws IllegalArgumentException if the bytes do not encode such a value
     */
    default T decodeLegacy(Bytes encoded) {
        return decode(encoded);
    }

    /**
     * Whether several threads may use this codec at once. If not, which is the default, a node checks no command
     * while it decodes a command or a query, or encodes a result, and encodes one result at a time.
     */
    default boolean isThreadSafe() {
        return false;
    }

    /** A codec of two functions. */
    static <T> Codec<T> of(Function<? super T, Bytes> encode, Function<Bytes, ? extends T> decode) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                return encode.apply(value);
            }

            @Override
            public T decode(Bytes encoded) {
                return decode.apply(encoded);
            }
        };
    }
}
