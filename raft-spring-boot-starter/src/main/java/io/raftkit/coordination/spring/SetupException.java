package io.raftkit.coordination.spring;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A property is missing or wrong, or the node cannot start with it. {@link SetupFailureAnalyzer} shows it. */
final class SetupException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    SetupException(String description, @Nullable Throwable cause) {
        super(description, cause);
    }

    /** The full name of a property. */
    static String property(String name) {
        return CoordinationProperties.PREFIX + "." + name;
    }

    static SetupException of(String name, String problem) {
        return new SetupException(property(name) + " " + problem, null);
    }

    /** Returns {@code value}, or throws an exception that names the property if the value is null or blank. */
    static <T> T require(@Nullable T value, String name, String meaning) {
        if (value == null || value.toString().isBlank()) {
            throw of(name, "is missing: " + meaning);
        }
        return value;
    }

    /** Runs {@code use}, and wraps a runtime exception from it in one that names the property {@code name}. */
    static <T> T using(String name, Supplier<T> use) {
        try {
            return use.get();
        } catch (SetupException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new SetupException(property(name) + ": " + e.getMessage(), e);
        }
    }
}
