package io.raftkit.bench.cluster;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The default state of the Raft libraries that are compared: a hash map from 8-byte keys to values. It copies each
 * value, because some libraries pass a view of a buffer that they reuse.
 */
public final class KeyValueMap {
    private static final VarHandle KEY = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final ConcurrentHashMap<Long, byte[]> values = new ConcurrentHashMap<>();

    /** Encodes a command that sets the value of a key. */
    public static byte[] command(long key, byte[] value) {
        byte[] command = new byte[Long.BYTES + value.length];
        KEY.set(command, 0, key);
        System.arraycopy(value, 0, command, Long.BYTES, value.length);
        return command;
    }

    /** Applies a command. */
    public void apply(ByteBuffer command) {
        long key = command.order(ByteOrder.BIG_ENDIAN).getLong();
        byte[] value = new byte[command.remaining()];
        command.get(value);
        values.put(key, value);
    }

    /** Returns the value of a key, {@code null} if it has none. */
    public byte @Nullable [] get(long key) {
        return values.get(key);
    }

    /** A live view of all entries. */
    public ConcurrentHashMap<Long, byte[]> values() {
        return values;
    }
}
