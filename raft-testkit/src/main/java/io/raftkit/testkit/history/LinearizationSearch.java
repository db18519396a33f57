package io.raftkit.testkit.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of operations that the model allows (Wing and Gong 1993), and visits every partial
 * linearization only once (Lowe 2017).
 *
 * <p>The next operation can be any that was invoked before the first return among the operations that have not taken
 * effect. Three rules reduce the search without missing an order:
 *
 * <ul>
 *   <li>If a read is possible next, it is taken next, because it changes nothing.
 *   <li>Of equal optional operations, the one invoked first is used first.
 *   <li>A partial linearization that used some optional operations is skipped if the same one was reached with a subset
 *     of them, because that one has at least the same continuations.
 * </ul>
 *
 * @param <S> the model's states
 */
final class LinearizationSearch<S> {
    /**
     * The limits of a search.
     *
     * @param steps the maximum number of calls to the model
     * @param bytes the approximate memory for the partial linearizations that were seen
     */
    record Limits(long steps, long bytes) {
        Limits {
            if (steps < 1 || bytes < 1) {
                throw new IllegalArgumentException(
                        "a limit must be positive: " + steps + " steps, " + bytes + " bytes");
            }
        }

        /** The same limits with at most {@code fewer} steps. */
        Limits atMost(long fewer) {
            return new Limits(Math.max(1, Math.min(steps, fewer)), bytes);
        }
    }

    /** The order in which partial linearizations are visited. */
    enum Strategy {
        /** The newest first, optional operations last. Finds an existing order quickly. */
        DEPTH_FIRST,
        /** Those with the fewest optional operations first. Repeats less work if there is no order. */
        FEWEST_OPTIONAL_FIRST
    }

    /** The result of a search. */
    enum End {
        FOUND,
        IMPOSSIBLE,
        GAVE_UP
    }

    private static final int MOST_NOTED = 1_000;
    private static final long[] NONE = new long[0];
    private static final List<long[]> NOTHING = List.of(NONE);

    private final Model<S> model;
    private final LinearizationProblem problem;
    private final Limits limits;
    private final Strategy strategy;
    private final List<Deque<SearchNode<S>>> open = new ArrayList<>();
    private final Map<PartialLinearization<S>, List<long[]>> seen = new HashMap<>();
    private final List<SearchNode<S>> farthest = new ArrayList<>();
    private final List<SearchNode<S>> next = new ArrayList<>();
    private long steps;
    private long bytes;
    private long barrier = Long.MIN_VALUE;
    private End end = End.GAVE_UP;

    LinearizationSearch(Model<S> model, LinearizationProblem problem, Limits limits, Strategy strategy) {
        this.model = model;
        this.problem = problem;
        this.limits = limits;
        this.strategy = strategy;
    }

    /** The number of calls to the model. */
    long steps() {
        return steps;
    }

    /** If there is no order, the earliest time by which the operations that had returned cannot all be ordered. */
    long barrier() {
        return barrier;
    }

    /** The visited nodes in which the most required operations have taken effect; at most {@link #MOST_NOTED}. */
    List<SearchNode<S>> farthest() {
        return farthest;
    }

    /** The result of the last {@link #run}. */
    End end() {
        return end;
    }

    /** All states that were visited. */
    Set<S> states() {
        Set<S> states = new HashSet<>();
        seen.keySet().forEach(configuration -> states.add(configuration.state()));
        return states;
    }

    /** Searches for an order that starts with the model's initial state. */
    LinearizationSearch<S> run() {
        return run(List.of(model.initial()));
    }

    /** Searches for an order that starts with any of these states. */
    LinearizationSearch<S> run(Collection<S> before) {
        long[] used = problem.optionalSize() == 0 ? NONE : new long[(problem.optionalSize() + 63) / 64];
        before.forEach(state -> visit(SearchNode.first(state, used)));
        SearchNode<S> step = poll();
        while (step != null && step.done() < problem.size()) {
            if (steps > limits.steps() || bytes > limits.bytes()) {
                end = End.GAVE_UP;
                return this;
            }
            note(step);
            expand(step);
            step = poll();
        }
        end = step == null ? End.IMPOSSIBLE : End.FOUND;
        return this;
    }

    private @Nullable SearchNode<S> poll() {
        for (Deque<SearchNode<S>> bucket : open) {
            SearchNode<S> step = bucket.pollFirst();
            while (step != null && isOvertaken(step)) {
                step = bucket.pollFirst();
            }
            if (step != null) {
                return step;
            }
        }
        return null;
    }

    /** Whether the same partial linearization was reached later with fewer optional operations. */
    @SuppressWarnings("ReferenceEquality") // compares the identity of the array, not its contents
    private boolean isOvertaken(SearchNode<S> step) {
        if (step.used().length == 0) {
            return false;
        }
        for (long[] used : seen.getOrDefault(step.configuration(), List.of())) {
            if (used == step.used()) {
                return false;
            }
        }
        return true;
    }

    private void expand(SearchNode<S> step) {
        next.clear();
        long limit = candidates(step);
        barrier = Math.max(barrier, limit);
        int required = next.size();
        if (required == 0 || !isRead(next.getFirst())) {
            optionals(step, limit);
        }
        for (int i = next.size() - 1; i >= required; i--) {
            visit(next.get(i));
        }
        for (int i = required - 1; i >= 0; i--) {
            visit(next.get(i));
        }
    }

    private boolean isRead(SearchNode<S> step) {
        Operation by = step.by();
        return by != null && model.isRead(by.call());
    }

    /**
     * Adds to {@link #next} a node for each required operation that may come next, or only for a read if one may.
     * Returns the earliest return time of the remaining operations: the next operation must have been invoked by then.
     */
    private long candidates(SearchNode<S> from) {
        PartialLinearization<S> at = from.configuration();
        long limit = Operation.NEVER;
        boolean isRead = false;
        for (int i = at.next(0); i < problem.size(); i = at.next(i + 1)) {
            Operation operation = problem.operation(i);
            if (operation.invoked() > limit) {
                break;
            }
            limit = Math.min(limit, operation.returned());
            S state = isRead || !isItsTurn(at, i) ? null : step(at.state(), operation);
            if (state != null) {
                isRead = model.isRead(operation.call());
                if (isRead) {
                    next.clear();
                }
                next.add(from.with(i, operation, state));
            }
        }
        return limit;
    }

    private boolean isItsTurn(PartialLinearization<S> at, int i) {
        int before = problem.after(i);
        return before < 0 || at.has(before);
    }

    private void optionals(SearchNode<S> from, long limit) {
        PartialLinearization<S> at = from.configuration();
        for (int i = 0; i < problem.optionalSize() && problem.optionalFrom(i) <= limit; i++) {
            int twin = problem.twin(i);
            if (from.uses(i) || (twin >= 0 && !from.uses(twin))) {
                continue;
            }
            Operation operation = problem.optional(i);
            S state = step(at.state(), operation);
            if (state != null && !state.equals(at.state())) {
                next.add(from.withOptional(i, operation, state));
            }
        }
    }

    private @Nullable S step(S state, Operation operation) {
        steps++;
        return model.step(state, operation);
    }

    private void visit(SearchNode<S> step) {
        if (!isNew(step)) {
            return;
        }
        int bucket = strategy == Strategy.DEPTH_FIRST ? 0 : step.usedCount();
        while (open.size() <= bucket) {
            open.add(new ArrayDeque<>());
        }
        open.get(bucket).addFirst(step);
    }

    @SuppressWarnings("ReferenceEquality") // compares with a shared constant
    private boolean isNew(SearchNode<S> step) {
        List<long[]> known = seen.get(step.configuration());
        if (known == null) {
            bytes += step.configuration().bytes();
            known = step.used().length == 0 ? NOTHING : new ArrayList<>(1);
            seen.put(step.configuration(), known);
            if (known == NOTHING) {
                return true;
            }
        }
        for (long[] used : known) {
            if (isWithin(used, step.used())) {
                return false;
            }
        }
        known.removeIf(used -> isWithin(step.used(), used));
        known.add(step.used());
        bytes += 96 + 8L * step.used().length;
        return true;
    }

    private static boolean isWithin(long[] some, long[] all) {
        for (int i = 0; i < some.length; i++) {
            if ((some[i] & ~all[i]) != 0) {
                return false;
            }
        }
        return true;
    }

    private void note(SearchNode<S> step) {
        int best = farthest.isEmpty() ? -1 : farthest.getFirst().done();
        if (step.done() > best) {
            farthest.clear();
        }
        if (step.done() >= best && farthest.size() < MOST_NOTED) {
            farthest.add(step);
        }
    }
}
