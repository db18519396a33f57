package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.model.Bytes;
import java.lang.reflect.Type;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reading of one value: decides about unknown fields, and collects the application version that it needs. */
final class DecodingContext {
    /** Not an attribute of Jackson's context: a deserializer that calls its mapper gets a new context. */
    private static final ThreadLocal<@Nullable DecodingContext> CURRENT = new ThreadLocal<>();

    private final Function<Class<?>, Set<String>> written;
    private final BiPredicate<Class<?>, String> ignores;
    private int version;

    /** {@code written} returns the names that the mapper without additions writes for a class. */
    DecodingContext(Function<Class<?>, Set<String>> written, BiPredicate<Class<?>, String> ignores) {
        this.written = written;
        this.ignores = ignores;
    }

    /** The reading on this thread; null if a serializer or an application calls the mapper by itself. */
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
     * Replaces {@code JsonIgnoreProperties(ignoreUnknown = true)}: with it, one node would ignore a new field on which
     * another acts.
     */
    static JsonIgnoreProperties.@Nullable Value withoutIgnoreUnknown(JsonIgnoreProperties.@Nullable Value annotated) {
        return annotated != null && annotated.getIgnoreUnknown()
                ? annotated.withoutIgnoreUnknown().withoutMerge()
                : null;
    }

    /**
     * Meets a field that its owner, a class or an instance, does not have. A null is harmless: to a version that has
     * the field, it means the same as a missing one. So is a getter without a field, which carries nothing.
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
    }

    void needs(int needed) {
        version = Math.max(version, needed);
    }

    int version() {
        return version;
    }
}
