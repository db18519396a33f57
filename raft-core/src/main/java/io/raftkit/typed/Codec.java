package io.raftkit.typed;

import io.raftkit.model.Bytes;
import java.util.function.Function;

/**
 * Converts values to bytes and back. Commands stay in the log: a later version of the application must still read those
 * that earlier ones have written.
 */
public interface Codec<T> {
    /** Text, as UTF-8. */
    Codec<String> TEXT = of(Bytes::utf8, Bytes::toUtf8);

    /** The encoded form of a value. */
    Bytes encode(T value);

    /**
     * Reads the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes do not encode such a value
     */
    T decode(Bytes encoded);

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
