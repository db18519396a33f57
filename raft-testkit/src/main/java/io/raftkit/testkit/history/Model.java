package io.raftkit.testkit.history;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object: its behavior if it processed one operation after another.
 *
 * <pre>{@code
 * record Ticket() implements Model<Long> {
 *     public Long initial() {
 *         return 0L;
 *     }
 *
 *     public @Nullable Long step(Long last, Operation operation) {
 *         return operation.allows(last + 1) ? last + 1 : null; // each output is one more than the one before
 *     }
 * }
 * }</pre>
 *
 * @param <S> the states: immutable, with value equality and a good hash code
 */
public interface Model<S> {
    /** The initial state. */
    S initial();

    /**
     * Returns the state after an operation, or null if the operation cannot have returned its output in this state.
     *
     * <p>If the output is unknown, {@link Operation#allows} is true for any value.
     *
     * @throws IllegalArgumentException if the model does not support the call
     */
    @Nullable
    S step(S state, Operation operation);

    /**
     * The independent object that an operation applies to. Each object is checked separately, which keeps the check of
     * long histories fast. By default, it is the key of the call.
     */
    default @Nullable String partition(Operation operation) {
        return operation.call().key();
    }

    /** Whether a call never changes the state; false by default. Returning true for reads speeds up the search. */
    default boolean isRead(Call call) {
        return false;
    }

    /** Formats a state for reports. */
    default String describe(S state) {
        return state.toString();
    }

    /** The name of the model in reports. */
    default String name() {
        return getClass().getSimpleName();
    }
}
