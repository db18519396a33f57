package io.raftkit.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A change of one pair, for {@link Commands#write}.
 *
 * @param value null to delete the pair
 * @param expected the {@linkplain Pair#tag tag} of the value to change, or several, separated by commas; or {@link
 *     #ANY_VALUE}, {@link #NO_VALUE}, or empty for no condition
 * @param secondsToLive the lifetime of the pair, which may be exceeded by up to a second; 0 for no expiry
 * @param id another write with the same id changes nothing, and gets the result of the first; empty for none, at most
 *     {@link #MAX_ID_BYTES} of UTF-8
 */
public record Write(String key, @Nullable Bytes value, String expected, int secondsToLive, String id) {
    /** For {@link #expected}: the key must have a value. */
    public static final String ANY_VALUE = "*";

    /** For {@link #expected}: the key must have no value. */
    public static final String NO_VALUE = "-";

    /** The maximum length of an {@link #id}, in bytes of UTF-8. */
    public static final int MAX_ID_BYTES = 255;

    public Write {
        int length = id.getBytes(UTF_8).length;
        if (length > MAX_ID_BYTES) {
            throw new IllegalArgumentException(
                    "the id of a write has at most " + MAX_ID_BYTES + " bytes, this one has " + length);
        }
        if (secondsToLive < 0) {
            throw new IllegalArgumentException("the time to live must not be negative, but is " + secondsToLive);
        }
    }

    /** An unconditional change. */
    public Write(String key, @Nullable Bytes value) {
        this(key, value, "", 0, "");
    }

    /** Whether the key's current pair, which is null if the key has no value, meets the condition {@link #expected}. */
    public boolean allows(@Nullable Pair present) {
        return switch (expected) {
            case "" -> true;
            case NO_VALUE -> present == null;
            case ANY_VALUE -> present != null;
            default -> present != null && present.hasOneOf(expected);
        };
    }

    /**
     * Encodes the part of the command after the key: whether there is a value (1 or 0), the time to live (int),
     * {@link #expected} and the id (each after its length, an unsigned short), and the value.
     */
    Bytes encode() {
        byte[] tag = expected.getBytes(UTF_8);
        byte[] name = id.getBytes(UTF_8);
        Bytes content = value == null ? Bytes.EMPTY : value;
        ByteBuffer target =
                ByteBuffer.allocate(1 + Integer.BYTES + 2 * Short.BYTES + tag.length + name.length + content.length());
        target.put((byte) (value == null ? 0 : 1)).putInt(secondsToLive);
        target.putShort((short) tag.length)
                .put(tag)
                .putShort((short) name.length)
                .put(name);
        content.writeTo(target);
        return Bytes.wrap(target.array());
    }

    static Write decode(String key, Bytes encoded) {
        ByteBuffer source = encoded.asByteBuffer();
        boolean hasValue = source.get() == 1;
        int secondsToLive = source.getInt();
        String expected = text(source);
        String id = text(source);
        return new Write(key, hasValue ? encoded.slice(source.position()) : null, expected, secondsToLive, id);
    }

    private static String text(ByteBuffer source) {
        byte[] text = new byte[Short.toUnsignedInt(source.getShort())];
        source.get(text);
        return new String(text, UTF_8);
    }
}
