package io.raftkit.server.setup;

import java.util.function.Supplier;

/**
 * Settings that contradict each other, or of which one needs another. A command line reports this as wrong usage,
 * unlike a bad file or a port in use.
 */
public final class ConflictingSettingsException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public ConflictingSettingsException(String message) {
        super(message);
    }

    private ConflictingSettingsException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Calls a builder's {@code build} method, which checks whether its values fit together. */
    public static <T> T check(Supplier<T> build) {
        try {
            return build.get();
        } catch (IllegalArgumentException e) {
            throw new ConflictingSettingsException(String.valueOf(e.getMessage()), e);
        }
    }
}
