package io.raftkit.shapes;

import java.util.function.Supplier;

/**
 * Marks a thread that decodes a stored value, a result or an event. These have no recorded schema, so codecs look for
 * renamed fields. It is thread-local, so that it reaches a JSON codec inside an application's own codec.
 *
 * <p>Set by {@code ReplicatedMap}, {@code Queries} and {@code TypedClient}. Read by {@code MappedCodec}.
 */
public final class StoredScope {
    private static final ThreadLocal<Boolean> ENTERED = ThreadLocal.withInitial(() -> false);

    private StoredScope() {}

    /** Runs a decoder in this scope. */
    public static <T> T read(Supplier<T> decoder) {
        boolean outer = ENTERED.get();
        ENTERED.set(true);
        try {
            return decoder.get();
        } finally {
            ENTERED.set(outer);
        }
    }

    public static boolean isEntered() {
        return ENTERED.get();
    }
}
