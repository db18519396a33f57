package io.raftkit.testkit.history;

/** Checks whether a history is correct. */
@FunctionalInterface
public interface Checker {
    /**
     * Checks a history.
     *
     * @throws IllegalArgumentException if the history contains calls that the checker does not support
     */
    Verdict check(History history);

    /**
     * Checks that the operations of a history can be ordered so that {@code model} allows them, and that each takes
     * effect between its invocation and its return.
     *
     * <p>The search takes exponential time in the worst case. After 50 million steps or 256 MiB for one key, the
     * verdict is {@code UNDECIDED}, and {@code requireLinearizable()} throws. Try these remedies in this order:
     *
     * <ul>
     *   <li>Use a separate key for each object, and at most 5 to 10 clients for each key.
     *   <li>Call {@code resolving(CommitOrder)}, which takes unknown outcomes from the log. Each unknown outcome can
     *       double the work.
     *   <li>Call {@code following(CommitOrder)}, which also requires the order of the log and leaves almost nothing to
     *       search. The simulator does this.
     * </ul>
     *
     * <p>If you can choose the workload, let clients append distinct elements to lists. {@code Checker.appendList()}
     * finds lost, duplicated and reordered writes there in linear time.
     */
    static <S> LinearizabilityChecker<S> linearizable(Model<S> model) {
        return new LinearizabilityChecker<>(model);
    }

    /** Checks append-only lists in linear time. */
    static Checker appendList() {
        return new AppendList();
    }
}
