package io.raftkit.testkit.upgrade.run;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The new version does not start, stops, is outvoted, or does not become active. That may have done no harm. */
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
