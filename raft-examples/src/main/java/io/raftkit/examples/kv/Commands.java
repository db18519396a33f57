package io.raftkit.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The commands of a {@link KeyValueStore}, for {@code RaftNode.propose}.
 *
 * <p>The encoding of a command is one byte for its kind, the length of the key (unsigned short, big-endian), and the
 * key in UTF-8. The rest is the value for {@code set}. For {@code compareAndSet} it is one byte (1 to set an absent
 * key, too), the length of the expected value (int), the expected value, and the new value. {@code now} is only one
 * byte.
 */
public final class Commands {
    /**
     * The application version of these commands, for {@code RaftNodeBuilder.applicationVersion}. Version 1 adds
     * {@link #write} and {@link #now}, which are refused until all members have declared it.
     */
    public static final int VERSION = 1;

    /** The longest key, in bytes of UTF-8. */
    public static final int MAX_KEY_BYTES = 1024;

    static final byte SET = 1;
    static final byte DELETE = 2;
    static final byte COMPARE_AND_SET = 3;
    static final byte WRITE = 4;
    static final byte NOW = 5;

    private static final byte ABSENT = 0;
    private static final byte EXPECTED = 1;
    private static final byte OTHER = 2;

    /** The first byte of the result of a refused command. No other result begins with it. */
    private static final byte REFUSED = -1;

    private static final int HEADER_BYTES = 1 + Short.BYTES;

    private Commands() {}

    /**
     * Sets {@code key} to {@code value}; read the result with {@link Written#decode}.
     *
     * @param key 1 to {@link #MAX_KEY_BYTES} bytes of UTF-8
     * @throws IllegalArgumentException if the key is empty or too long
     */
    public static Bytes set(String key, Bytes value) {
        return encode(SET, key, value);
    }

    /**
     * Removes {@code key}; read the result with {@link #existed}.
     *
     * @param key 1 to {@link #MAX_KEY_BYTES} bytes of UTF-8
     * @throws IllegalArgumentException if the key is empty or too long
     */
    public static Bytes delete(String key) {
        return encode(DELETE, key, Bytes.EMPTY);
    }

    /**
     * Sets {@code key} to {@code value} if its present value equals {@code expected}; read the result with {@link
     * #found}.
     *
     * @param key 1 to {@link #MAX_KEY_BYTES} bytes of UTF-8
     * @param orAbsent whether to set the key also if it does not exist
     * @throws IllegalArgumentException if the key is empty or too long
     */
    public static Bytes compareAndSet(String key, Bytes expected, Bytes value, boolean orAbsent) {
        ByteBuffer target = ByteBuffer.allocate(1 + Integer.BYTES + expected.length() + value.length());
        target.put((byte) (orAbsent ? 1 : 0)).putInt(expected.length());
        expected.writeTo(target);
        value.writeTo(target);
        return encode(COMPARE_AND_SET, key, Bytes.wrap(target.array()));
    }

    /**
     * Performs {@code write}; read the result with {@link Written#decode}.
     *
     * @throws IllegalArgumentException if the key is empty or too long
     */
    public static Bytes write(Write write) {
        return encode(WRITE, write.key(), write.encode());
    }

    /**
     * Only advances the time of the store, because keys expire only when the store applies a command. The result is
     * empty.
     */
    public static Bytes now() {
        return Bytes.wrap(new byte[] {NOW});
    }

    /** The previous state of a key in a {@link #compareAndSet}. */
    public enum Found {
        /** The key did not exist. */
        ABSENT,
        /** The key had the expected value, which was replaced. */
        EXPECTED_VALUE,
        /** The key had another value, which was kept. */
        OTHER_VALUE
    }

    /** Decodes what a {@link #compareAndSet} found: no value, the expected value, or another one. */
    public static Found found(Bytes result) {
        return switch (result.at(0)) {
            case ABSENT -> Found.ABSENT;
            case EXPECTED -> Found.EXPECTED_VALUE;
            default -> Found.OTHER_VALUE;
        };
    }

    static Bytes result(Found found) {
        byte code = switch (found) {
            case ABSENT -> ABSENT;
            case EXPECTED_VALUE -> EXPECTED;
            case OTHER_VALUE -> OTHER;
        };
        return Bytes.wrap(new byte[] {code});
    }

    /** Whether the key existed, from the result of a {@link #delete}. */
    public static boolean existed(Bytes result) {
        return result.at(0) == 1;
    }

    /**
     * Decodes from a command's result why the store refused it as unreadable; empty if the command was applied. A
     * refused command changes nothing.
     */
    public static Optional<String> refusal(Bytes result) {
        return !result.isEmpty() && result.at(0) == REFUSED
                ? Optional.of(result.slice(1).toUtf8())
                : Optional.empty();
    }

    /**
     * Strips the reason from the result of a refused command: it may quote an exception, whose text can vary by JVM.
     */
    static Bytes withoutReason(Bytes result) {
        return !result.isEmpty() && result.at(0) == REFUSED ? result.slice(0, 1) : result;
    }

    static Bytes refused(String reason) {
        byte[] text = reason.getBytes(UTF_8);
        return Bytes.wrap(
                ByteBuffer.allocate(1 + text.length).put(REFUSED).put(text).array());
    }

    /** The largest value that fits into a command of {@code maxCommandBytes} together with the longest key. */
    public static int maxValueBytes(int maxCommandBytes) {
        return Math.max(0, maxCommandBytes - HEADER_BYTES - MAX_KEY_BYTES);
    }

    static Bytes encode(byte kind, String key, Bytes value) {
        byte[] name = key.getBytes(UTF_8);
        requireKeyLength(name.length);
        ByteBuffer target = ByteBuffer.allocate(HEADER_BYTES + name.length + value.length());
        target.put(kind).putShort((short) name.length).put(name);
        value.writeTo(target);
        return Bytes.wrap(target.array());
    }

    private static void requireKeyLength(int bytes) {
        if (bytes == 0 || bytes > MAX_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "a key is 1 to " + MAX_KEY_BYTES + " bytes of UTF-8, this one is " + bytes);
        }
    }

    /** The key of a command or query; throws an exception if its length is invalid or the encoding ends within it. */
    static String key(Bytes encoded) {
        int length = keyLength(encoded);
        requireKeyLength(length);
        return encoded.slice(HEADER_BYTES, length).toUtf8();
    }

    /** The bytes after the key. */
    static Bytes value(Bytes encoded) {
        return encoded.slice(HEADER_BYTES + keyLength(encoded));
    }

    private static int keyLength(Bytes encoded) {
        return Short.toUnsignedInt(encoded.slice(1, Short.BYTES).asByteBuffer().getShort());
    }
}
