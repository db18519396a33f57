package io.raftkit.typed;

import io.raftkit.model.Bytes;
import java.util.function.Function;

/**
 * Converts values to bytes and back. Commands stay in the log: a later version of the application must still read the
 * commands that earlier versions wrote.
 *
 * <p>{@link #encode} and {@link #decode} are enough for any format. The other methods let the types of commands change
 * from one {@code RaftNodeBuilder.applicationVersion} to the next.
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
     * of nested values instead of relying on the size of the stack. Refuse a field that this version does not know:
     * newer nodes may act on the field, and the replicas would diverge.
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
        var _ = decode(encoded);
        return 0;
    }

    /**
     * Decodes a command that was checked by an earlier application version. Like {@link #decode}, but ignores unknown
     * fields at any depth, because this version must have removed them. Unknown types and enum constants are still
     * rejected. Clients also decode results with this method, because a node may run another application version.
     * The default calls {@link #decode}; override it if that rejects unknown fields.
     *
     * @throws IllegalArgumentException if the bytes do not encode such a value; the message names type and field
     */
    default T decodeEarlier(Bytes encoded) {
        return decode(encoded);
    }

    /**
     * Decodes a command that was appended while the cluster was below feature level 2 (a level is a version of
     * RaftKit's own rules). This method must accept and reject exactly the same bytes, and return the same values, as
     * this codec did with RaftKit releases before that level. Otherwise a log replay could apply a command that was
     * originally rejected. Override it only if {@link #decode} has changed since then.
     *
     * <p>This method is also the fallback for queries and results that the other methods reject.
     *
     * @throws IllegalArgumentException if the bytes do not encode such a value
     */
    default T decodeLegacy(Bytes encoded) {
        return decode(encoded);
    }

    /**
     * Whether several threads may use this codec at once. The default is false: the node then uses one lock for
     * checking commands, decoding commands and queries, and encoding results.
     */
    default boolean isThreadSafe() {
        return false;
    }

    /** Creates a codec from an encoding function and a decoding function. */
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
