package io.raftkit.testkit.history;

import io.raftkit.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of all operations that a {@link Model} allows and in which each takes effect between its
 * invocation and its return (Herlihy and Wing 1990). The search takes exponential time in the worst case, and is fast
 * if few operations are concurrent and few outcomes are unknown. Immutable.
 *
 * <p>The verdict is certain, or {@link Verdict.Result#UNDECIDED}. If it is undecided, use a key for each object, fewer
 * clients for each key, and above all a {@link CommitOrder}, because every unknown outcome may double the work.
 *
 * @param <S> the model's states
 */
public final class LinearizabilityChecker<S> implements Checker {
    private static final LinearizationSearch.Limits LIMITS = new LinearizationSearch.Limits(50_000_000, 256L << 20);

    /** If an order exists, the search nearly always finds it in this number of steps for each operation. */
    private static final int QUICK_STEPS = 64;

    private final Model<S> model;
    private final LinearizationSearch.Limits limits;
    private final @Nullable CommitOrder outcomes;
    private final @Nullable CommitOrder order;

    LinearizabilityChecker(Model<S> model) {
        this(model, LIMITS, null, null);
    }

    private LinearizabilityChecker(
            Model<S> model,
            LinearizationSearch.Limits limits,
            @Nullable CommitOrder outcomes,
            @Nullable CommitOrder order) {
        this.model = model;
        this.limits = limits;
        this.outcomes = outcomes;
        this.order = order;
    }

    /**
     * Returns a checker that resolves unknown outcomes by the Raft log: such an operation took effect if and only if
     * {@code log} contains it.
     */
    public LinearizabilityChecker<S> resolving(CommitOrder log) {
        return new LinearizabilityChecker<>(model, limits, log, null);
    }

    /**
     * Like {@link #resolving}, but operations must also take effect in the order of the log. This leaves few orders to
     * search.
     */
    public LinearizabilityChecker<S> following(CommitOrder log) {
        return new LinearizabilityChecker<>(model, limits, log, log);
    }

    /**
     * Returns a checker with other limits for each object; the defaults are 50 million steps and 256 MiB.
     *
     * @param steps the maximum number of calls to the model
     * @param bytes the approximate memory for the partial linearizations that were seen, without the model's states
     */
    public LinearizabilityChecker<S> limits(long steps, long bytes) {
        return new LinearizabilityChecker<>(model, new LinearizationSearch.Limits(steps, bytes), outcomes, order);
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the model does not support a call, or if only some operations name an object
     */
    @Override
    public Verdict check(History history) {
        History resolved = outcomes == null ? history : history.resolvedBy(outcomes);
        Verdict undecided = null;
        NavigableMap<String, List<Operation>> objects = partition(resolved);
        for (List<Operation> operations : objects.values()) {
            Verdict verdict = judge(operations);
            if (verdict != null && verdict.result() == Verdict.Result.NOT_LINEARIZABLE) {
                return verdict;
            }
            undecided = undecided == null ? verdict : undecided;
        }
        return undecided != null
                ? undecided
                : Verdict.linearizable("linearizable: " + history.operations().size() + " operations on "
                        + objects.size() + (objects.size() == 1 ? " object" : " objects") + ", by the model "
                        + model.name());
    }

    private NavigableMap<String, List<Operation>> partition(History history) {
        NavigableMap<String, List<Operation>> objects =
                new TreeMap<>(Comparator.nullsFirst(Comparator.<String>naturalOrder()));
        for (Operation operation : history.operations()) {
            objects.computeIfAbsent(model.partition(operation), key -> new ArrayList<>())
                    .add(operation);
        }
        if (objects.size() > 1 && objects.firstKey() == null) {
            Operation nameless = objects.firstEntry().getValue().getFirst();
            throw new IllegalArgumentException("operation " + nameless.number() + " (" + nameless
                    + ") names no object, but others do: set the key of every call");
        }
        return objects;
    }

    /** The verdict on one object; null if its operations are linearizable. */
    private @Nullable Verdict judge(List<Operation> operations) {
        String key = model.partition(operations.getFirst());
        Verdict refused = outcomes == null ? null : refusedButCommitted(key, operations, outcomes);
        if (refused != null) {
            return refused;
        }
        LinearizationSearch<S> search = search(operations);
        return switch (search.end()) {
            case FOUND -> null;
            case GAVE_UP -> Verdict.undecided(undecided(key, operations, search));
            case IMPOSSIBLE ->
                Verdict.not(new CounterexampleMinimizer<>(model, operations, search, order, limits).find(key));
        };
    }

    private static @Nullable Verdict refusedButCommitted(
            @Nullable String key, List<Operation> operations, CommitOrder log) {
        for (Operation operation : operations) {
            if (operation.outcome() == Outcome.FAILED && log.contains(operation)) {
                String title = (key == null ? "" : '"' + key + "\", ") + "an operation that failed without effect "
                        + "is in the log";
                String where = "#" + operation.number() + " is in the log at "
                        + log.indexOf(operation).orElseThrow();
                return Verdict.not(new Counterexample(
                        key, title, operations, List.of(operation), Operation.NEVER, List.of(where)));
            }
        }
        return null;
    }

    private LinearizationSearch<S> search(List<Operation> operations) {
        LinearizationProblem problem = LinearizationProblem.of(operations, model, order);
        if (problem.optionalSize() > 0) {
            LinearizationSearch.Limits quick = limits.atMost((long) QUICK_STEPS * operations.size());
            LinearizationSearch<S> search =
                    new LinearizationSearch<>(model, problem, quick, LinearizationSearch.Strategy.DEPTH_FIRST).run();
            if (search.end() != LinearizationSearch.End.GAVE_UP) {
                return search;
            }
        }
        LinearizationSearch.Strategy strategy = problem.optionalSize() > 0
                ? LinearizationSearch.Strategy.FEWEST_OPTIONAL_FIRST
                : LinearizationSearch.Strategy.DEPTH_FIRST;
        return new LinearizationSearch<>(model, problem, limits, strategy).run();
    }

    private String undecided(@Nullable String key, List<Operation> operations, LinearizationSearch<S> search) {
        long unknown = operations.stream()
                .filter(operation -> operation.outcome() == Outcome.UNKNOWN)
                .count();
        return "undecided: the search stopped after " + search.steps() + " steps of the model " + model.name()
                + " without finding an order or excluding one"
                + (key == null ? "" : " for \"" + key + '"') + " (" + operations.size() + " operations, " + unknown
                + " of unknown outcome). Resolve unknown outcomes by the log (CommitOrder), use fewer clients for "
                + "each key, or raise the limits.";
    }
}
