package io.raftkit.typed.json;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An exception of Jackson 2 or Jackson 3, wrapped with a short message. */
final class JsonFailure extends Exception {
    private static final long serialVersionUID = 1;

    /** Limits the length of messages, because they may quote the input and are sent to the client. */
    private static final int MAX_MESSAGE_CHARS = 400;

    private final int depth;

    /** {@code field} is the result of {@link #field}, or empty. */
    JsonFailure(String field, int depth, @Nullable String message, Throwable cause) {
        super((field.isEmpty() ? "" : field + ": ") + shortened(String.valueOf(message)), cause, false, false);
        this.depth = depth;
    }

    /** The number of objects and arrays around the failure. */
    int depth() {
        return depth;
    }

    /**
     * Follows one step of the path to a failure.
     *
     * @return the innermost field so far, such as {@code Deposit.amount}; elements and keys are not fields
     */
    static String field(String outer, @Nullable Object owner, @Nullable String name) {
        return owner == null || name == null || Map.class.isAssignableFrom(classOf(owner))
                ? outer
                : classOf(owner).getSimpleName() + "." + shortened(name);
    }

    /** The class of a field's owner, which Jackson gives as a class or as an instance. */
    static Class<?> classOf(Object owner) {
        return owner instanceof Class<?> type ? type : owner.getClass();
    }

    private static String shortened(String text) {
        return text.length() <= MAX_MESSAGE_CHARS ? text : text.substring(0, MAX_MESSAGE_CHARS) + "...";
    }
}
