package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.model.Bytes;
import java.lang.reflect.Type;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The context for decoding one value. Handles unknown fields, and tracks the application version the value needs.
 *
 * <p>Set by {@code Format}, for each value that it decodes. Read by {@code Jackson2Module}, {@code Jackson3Module} and
 * {@code Versions}.
 */
final class DecodingContext {
    /** Thread-local, because Jackson's own context is replaced when a custom deserializer calls the mapper. */
    private static final ThreadLocal<@Nullable DecodingContext> CURRENT = new ThreadLocal<>();

    private final Function<Class<?>, Set<String>> written;
    private final BiPredicate<Class<?>, String> ignores;
    private int version;
    private boolean hasSkipped;

    /** {@code written} returns the JSON field names that the mapper without {@link Additions} writes for a class. */
    DecodingContext(Function<Class<?>, Set<String>> written, BiPredicate<Class<?>, String> ignores) {
        this.written = written;
        this.ignores = ignores;
    }

    /** The context of this thread; null if a serializer or the application calls the mapper directly. */
    static @Nullable DecodingContext current() {
        return CURRENT.get();
    }

    @Nullable
    Object read(Mapper mapper, Type type, Bytes encoded) throws JsonFailure {
        DecodingContext outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return mapper.readWhole(type, encoded);
        } finally {
            CURRENT.set(outer);
        }
    }

    /**
     * Overrides {@code JsonIgnoreProperties(ignoreUnknown = true)}, which would let an old node ignore a new field that
     * other nodes act on.
     */
    static JsonIgnoreProperties.@Nullable Value withoutIgnoreUnknown(JsonIgnoreProperties.@Nullable Value annotated) {
        return annotated != null && annotated.getIgnoreUnknown()
                ? annotated.withoutIgnoreUnknown().withoutMerge()
                : null;
    }

    /**
     * Handles a JSON field that {@code owner}, a class or an instance, does not have. A null field is always skipped,
     * because versions that know the field treat null as missing. The output of a getter without a field is also
     * skipped, because it carries no state.
     *
     * @throws IllegalArgumentException if the field must not be skipped
     */
    void unknown(Object owner, String name, boolean isNull) {
        Class<?> type = JsonFailure.classOf(owner);
        if (isNull || written.apply(type).contains(name)) {
            return;
        }
        if (!ignores.test(type, name)) {
            throw new IllegalArgumentException(type.getSimpleName() + " has no field \"" + name + "\"");
        }
        hasSkipped = true;
    }

    /** Whether an unknown field with a value was skipped. */
    boolean hasSkipped() {
        return hasSkipped;
    }

    void needs(int needed) {
        version = Math.max(version, needed);
    }

    int version() {
        return version;
    }
}
