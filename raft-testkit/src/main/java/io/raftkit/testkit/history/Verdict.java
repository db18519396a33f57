package io.raftkit.testkit.history;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Checker}; its text contains the reason. */
public final class Verdict {
    /** The three possible results. */
    public enum Result {
        /** The operations can be ordered. */
        LINEARIZABLE,
        /** There is certainly no valid order. */
        NOT_LINEARIZABLE,
        /** The checker could not decide, for example because its search reached its limits. */
        UNDECIDED
    }

    private final Result result;
    private final String text;
    private final @Nullable Counterexample why;

    private Verdict(Result result, String text, @Nullable Counterexample why) {
        this.result = result;
        this.text = text;
        this.why = why;
    }

    static Verdict linearizable(String text) {
        return new Verdict(Result.LINEARIZABLE, text, null);
    }

    static Verdict undecided(String text) {
        return new Verdict(Result.UNDECIDED, text, null);
    }

    static Verdict not(Counterexample why) {
        return new Verdict(Result.NOT_LINEARIZABLE, why.report(), why);
    }

    public Result result() {
        return result;
    }

    /** Whether there is certainly a valid order. */
    public boolean isLinearizable() {
        return result == Result.LINEARIZABLE;
    }

    /** The key of the object that is not linearizable, if it has one. */
    public Optional<String> key() {
        return Optional.ofNullable(why).map(Counterexample::key);
    }

    /** The operations on the object of {@link #key} up to the violation; empty if no violation was found. */
    public List<Operation> prefix() {
        return why == null ? List.of() : why.prefix();
    }

    /**
     * The operations that contradict each other: even if every other operation in {@link #prefix} took effect at any
     * time, or not at all, there would be no valid order. Empty unless the history is certainly not linearizable.
     */
    public List<Operation> window() {
        return why == null ? List.of() : why.window();
    }

    /**
     * Returns normally if the history is linearizable.
     *
     * @throws AssertionError with the whole explanation if it is not, or if the result is undecided
     */
    public void requireLinearizable() {
        if (!isLinearizable()) {
            throw new AssertionError(text);
        }
    }

    /** The explanation; if the history is not linearizable, with a drawing of the operations. */
    @Override
    public String toString() {
        return text;
    }
}
