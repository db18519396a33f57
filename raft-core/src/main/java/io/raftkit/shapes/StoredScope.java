package io.raftkit.shapes;

import java.util.function.Supplier;

/**
 * Marks a thread that decodes the value of a map. It has no recorded schema, so codecs look for renamed fields. The
 * mark is thread-local, so that it reaches a JSON codec inside an application's own codec.
 *
 * <p>Set by {@code ReplicatedMap}. Read by {@code MappedCodec}.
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
