package io.raftkit.testkit.upgrade.run;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Signals that the upgrade was refused: the new version does not start, stops, diverges from the majority, or does not
 * become active. Unlike other failures, a refusal may leave the data intact for the old version.
 */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refusal(String message, @Nullable Throwable cause) {
        super(cause == null ? message : message + ": " + explain(cause), cause);
    }

    /** The messages of an exception and its first causes. */
    static String explain(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(4)
                .map(each -> Objects.requireNonNullElse(each.getMessage(), each.toString()))
                .reduce(
                        "",
                        (text, next) -> next.contains(text) ? next : text.contains(next) ? text : text + ": " + next);
    }
}
