package io.raftkit.shapes;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks a thread that decodes a stored value or a result. These have no recorded schema, so codecs look for renamed
 * fields. It is thread-local, so that it reaches a JSON codec inside an application's own codec.
 *
 * <p>Set by {@code ReplicatedMap} and {@code Queries}. Read by {@code MappedCodec}.
 */
public enum StoredScope {
    /** The value of a map. */
    VALUE,
    /** The result of a command or query. */
    RESULT;

    private static final ThreadLocal<@Nullable StoredScope> CURRENT = new ThreadLocal<>();

    /** Runs a decoder in this scope. */
    public <T> T read(Supplier<T> decoder) {
        StoredScope outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return decoder.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** The scope of this thread, if any. */
    public static @Nullable StoredScope current() {
        return CURRENT.get();
    }
}
