package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The commands, queries and events of {@link CoordinationState}: a byte for the kind, then the fields. Commands stay in
 * the log, so a kind never changes; a new one needs a new number. A command that the state does not know has no effect,
 * and its result is empty.
 */
final class Messages {
    static final byte ACQUIRE = 1;
    static final byte RELEASE = 2;
    static final byte ADD = 3;
    static final byte COMPARE_AND_SET = 4;
    static final byte WRITE = 5;
    static final byte EXPIRE = 6;

    static final byte QUERY_GRANTS = 1;
    static final byte QUERY_HOLDER = 2;
    static final byte QUERY_COUNTER = 3;
    static final byte QUERY_VALUE = 4;
    static final byte QUERY_MAP = 5;

    static final byte GRANTED = 1;
    static final byte CHANGED = 2;

    // When to write a value.
    static final byte ALWAYS = 0;
    static final byte IF_ABSENT = 1;
    static final byte IF_EQUAL = 2;

    private static final int MAX_NAME_LENGTH = 1_000;

    /** Writes the fields of a message. */
    interface Fields {
        void writeTo(DataOutputStream target) throws IOException;
    }

    private Messages() {}

    /**
     * Asks for a permit.
     *
     * @param request a number that the session uses once
     */
    static Bytes acquire(long request, PermitRequest wanted) {
        return encode(ACQUIRE, target -> {
            target.writeLong(request);
            target.writeUTF(wanted.name());
            target.writeInt(wanted.limit());
            target.writeBoolean(wanted.waits());
            target.writeUTF(wanted.label());
        });
    }

    /** Returns the permit of a request, or leaves the queue. */
    static Bytes release(long request) {
        return encode(RELEASE, target -> target.writeLong(request));
    }

    static Bytes add(String counter, long delta) {
        return encode(ADD, target -> {
            target.writeUTF(counter);
            target.writeLong(delta);
        });
    }

    static Bytes compareAndSet(String counter, long expected, long value) {
        return encode(COMPARE_AND_SET, target -> {
            target.writeUTF(counter);
            target.writeLong(expected);
            target.writeLong(value);
        });
    }

    /**
     * Sets or removes a value.
     *
     * @param expected the present value that {@link #IF_EQUAL} requires
     * @param value null to remove it
     * @param lifetimeMillis 0 if it does not expire
     */
    static Bytes write(Maps.Key key, byte condition, Bytes expected, @Nullable Bytes value, long lifetimeMillis) {
        return encode(WRITE, target -> {
            writeKey(target, key);
            target.writeByte(condition);
            writeBytes(target, expected);
            target.writeBoolean(value != null);
            writeBytes(target, value == null ? Bytes.EMPTY : value);
            target.writeLong(lifetimeMillis);
        });
    }

    /** Removes the entries that have expired. The result is the time until the next one does. */
    static Bytes expire() {
        return encode(EXPIRE, target -> {});
    }

    /** Asks for the permits that a session holds: pairs of request and token. */
    static Bytes queryGrants(long session) {
        return encode(QUERY_GRANTS, target -> target.writeLong(session));
    }

    static Bytes queryHolder(String name) {
        return encode(QUERY_HOLDER, target -> target.writeUTF(name));
    }

    static Bytes queryCounter(String name) {
        return encode(QUERY_COUNTER, target -> target.writeUTF(name));
    }

    static Bytes queryValue(Maps.Key key) {
        return encode(QUERY_VALUE, target -> writeKey(target, key));
    }

    static Bytes queryMap(String map) {
        return encode(QUERY_MAP, target -> target.writeUTF(map));
    }

    /** The event for a map entry that was changed or removed. */
    static Bytes changed(Maps.Key key, Maps.@Nullable Value value) {
        return encode(CHANGED, target -> {
            writeKey(target, key);
            target.writeBoolean(value != null);
            if (value != null) {
                Maps.write(value, target);
            }
        });
    }

    private static void writeKey(DataOutputStream target, Maps.Key key) throws IOException {
        target.writeUTF(key.map());
        target.writeUTF(key.name());
    }

    /** The event for a queued request that was granted. */
    static Bytes granted(long session, long request, long token) {
        return encode(GRANTED, target -> {
            target.writeLong(session);
            target.writeLong(request);
            target.writeLong(token);
        });
    }

    static Bytes number(long value) {
        return write(target -> target.writeLong(value));
    }

    private static Bytes encode(byte kind, Fields fields) {
        return write(target -> {
            target.writeByte(kind);
            fields.writeTo(target);
        });
    }

    static Bytes write(Fields fields) {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream(64);
        try {
            fields.writeTo(new DataOutputStream(encoded));
        } catch (IOException e) {
            throw new IllegalArgumentException("not a valid text: " + e.getMessage(), e);
        }
        return Bytes.wrap(encoded.toByteArray());
    }

    static DataInputStream read(Bytes encoded) {
        return new DataInputStream(encoded.asInputStream());
    }

    static void writeBytes(DataOutputStream target, Bytes value) throws IOException {
        target.writeInt(value.length());
        value.writeTo(target);
    }

    static Bytes readBytes(DataInputStream source) throws IOException {
        int length = source.readInt();
        byte[] value = length < 0 ? new byte[0] : source.readNBytes(length);
        if (value.length != length) {
            throw new EOFException("a value of " + length + " bytes is incomplete");
        }
        return Bytes.wrap(value);
    }

    /** Checks the name of a lock, counter, map or key. */
    static String checkName(String name) {
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "a name must have 1 to " + MAX_NAME_LENGTH + " characters, not " + name.length());
        }
        return name;
    }
}
