package io.raftkit.server.setup;

import org.jspecify.annotations.Nullable;

/** A mistake in the input or environment of a command. The message names it and the remedy in one line. */
public final class BadInputException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Explanation explanation;

    public BadInputException(String message) {
        this(Explanation.of("{}", message), null);
    }

    public BadInputException(String message, Throwable cause) {
        this(Explanation.of("{}", message), cause);
    }

    private BadInputException(Explanation explanation, @Nullable Throwable cause) {
        super(explanation.toString(), cause);
        this.explanation = explanation;
    }

    /** A mistake whose {@link Explanation} names settings. */
    public static BadInputException of(String template, Object... values) {
        return new BadInputException(Explanation.of(template, values), null);
    }

    /** Like {@link #of}, with a cause. */
    public static BadInputException causedBy(Throwable cause, String template, Object... values) {
        return new BadInputException(Explanation.of(template, values), cause);
    }

    public Explanation explanation() {
        return explanation;
    }
}
