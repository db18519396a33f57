package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reading of one value: decides about unknown fields, and collects the application version that it needs. */
final class Reading {
    private final Function<Class<?>, Set<String>> written;
    private final boolean ignoresUnknown;
    private int version;

    /** {@code written} returns the names that the mapper without additions writes for a class. */
    Reading(Function<Class<?>, Set<String>> written, boolean ignoresUnknown) {
        this.written = written;
        this.ignoresUnknown = ignoresUnknown;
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
        if (!ignoresUnknown && !isNull && !written.apply(type).contains(name)) {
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
