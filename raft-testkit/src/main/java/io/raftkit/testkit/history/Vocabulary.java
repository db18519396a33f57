package io.raftkit.testkit.history;

import io.raftkit.model.Bytes;
import org.jspecify.annotations.Nullable;

/** Translates the commands, queries and results of a state machine into the calls and values of a {@link Model}. */
public interface Vocabulary {
    /** The call that a command stands for. */
    Call command(Bytes command);

    /** The call that a query stands for. */
    Call query(Bytes query);

    /**
     * Converts {@code answer}, the state machine's result for {@code call}, to an output: null, a boolean, an integer,
     * a string, or a list of these.
     */
    @Nullable
    Object answer(Call call, Bytes answer);
}
