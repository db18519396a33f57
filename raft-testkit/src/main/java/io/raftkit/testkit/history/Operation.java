package io.raftkit.testkit.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operation in a {@link History}, with its outcome and times.
 *
 * <p>Times are increasing numbers: nanoseconds of one clock, or the numbers of events. An operation precedes another if
 * it returned before the other was invoked. With equal times they are concurrent.
 *
 * @param number unique in the history
 * @param client the client that invoked it
 * @param outcome the known outcome
 * @param output the result; null unless the outcome is {@link Outcome#OK}
 * @param invoked the time of the request
 * @param returned the time at which the client learned the outcome; {@link #NEVER} if it did not
 */
public record Operation(
        long number,
        String client,
        Call call,
        Outcome outcome,
        @Nullable Object output,
        long invoked,
        long returned) {
    /** The return time of operations that may take effect at any later time. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The known outcome of an operation. */
    public enum Outcome {
        /** It succeeded: it took effect between its invocation and its return. */
        OK,
        /** It had no effect and never will. */
        FAILED,
        /** It may take effect at any time after its invocation, or never. */
        UNKNOWN,
        /**
         * It takes effect at some time after its invocation, because the log contains it, but its output is unknown.
         */
        COMMITTED
    }

    public Operation {
        output = Values.of(output);
        boolean isOpen = outcome == Outcome.UNKNOWN || outcome == Outcome.COMMITTED;
        if (isOpen != (returned == NEVER)) {
            throw new IllegalArgumentException(
                    "the return time must be NEVER if and only if the outcome is UNKNOWN or COMMITTED, but operation "
                            + number + " is " + outcome + " and returned " + returned);
        }
        if (returned < invoked) {
            throw new IllegalArgumentException("operation " + number + " returned before it was invoked");
        }
        if (outcome != Outcome.OK && output != null) {
            throw new IllegalArgumentException(
                    "operation " + number + " is " + outcome + " and has an output, but only an OK operation may");
        }
    }

    /** Whether {@code answer} equals the output; always true if the outcome is not {@link Outcome#OK}. */
    public boolean allows(@Nullable Object answer) {
        return outcome != Outcome.OK || Objects.equals(output, Values.of(answer));
    }

    /**
     * Like {@link #allows}, but also true if the output is null. Use it for operations whose effect some
     * implementations return and others do not.
     */
    public boolean allowsOrIsSilent(@Nullable Object answer) {
        return output == null || allows(answer);
    }

    /** A copy of this operation with the outcome {@code known}, which comes from the log instead of the client. */
    Operation resolved(Outcome known) {
        return new Operation(number, client, call, known, null, invoked, known == Outcome.FAILED ? invoked : NEVER);
    }

    /** For example {@code cas [1 2] -> true}. */
    @Override
    public String toString() {
        return switch (outcome) {
            case OK -> output == null && call.input() != null ? call.toString() : call + " -> " + Values.shown(output);
            case FAILED -> call + " failed";
            case UNKNOWN -> call + " -> ?";
            case COMMITTED -> call + " -> ? (in the log)";
        };
    }
}
