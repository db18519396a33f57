package io.raftkit.testkit.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a history that is not linearizable to the few operations that contradict each other.
 *
 * <p>Operations cannot simply be left out, because that could make a correct history look wrong: a value that is read
 * must have been written. Two other reductions are safe. First, the early operations are dropped, and the search
 * instead starts from every state that the failed search visited, which includes all states that they could have led
 * to. Second, the remaining operations are relaxed: a relaxed operation may take effect at any time, or not at all. If
 * there is still no valid order, the relaxed operations are not part of the contradiction.
 *
 * @param <S> the model's states
 */
final class CounterexampleMinimizer<S> {
    private static final long STEPS = 5_000_000;
    private static final long STEPS_A_TRIAL = 500_000;
    private static final int MOST_STATES_BEFORE = 1_000;
    private static final int MOST_LINES = 6;
    private static final int MOST_NAMED = 12;

    private final Model<S> model;
    private final @Nullable CommitOrder order;
    private final LinearizationSearch.Limits limits;
    private final long end;
    private final List<Operation> prefix;
    private Collection<S> before;
    private List<Operation> kept;
    private List<Operation> relaxed = List.of();
    private long steps;
    private boolean gaveUp;

    /** Reduces {@code operations}, for which the search {@code failed} has found no order. */
    CounterexampleMinimizer(
            Model<S> model,
            List<Operation> operations,
            LinearizationSearch<S> failed,
            @Nullable CommitOrder order,
            LinearizationSearch.Limits limits) {
        this.model = model;
        this.order = order;
        this.limits = limits;
        this.end = failed.barrier();
        this.prefix = operations.stream()
                .filter(each -> each.outcome() != Operation.Outcome.FAILED && each.invoked() <= end)
                .toList();
        this.before = List.of(model.initial());
        this.kept = prefix;
        Set<S> possible = failed.states();
        if (possible.size() <= MOST_STATES_BEFORE) {
            forgetThePast(possible);
        }
    }

    Counterexample find(@Nullable String key) {
        for (int size = (kept.size() + 1) / 2; size > 0; size = size == 1 ? 0 : (size + 1) / 2) {
            relaxInPieces(size);
        }
        String object = key == null ? "" : '"' + key + "\", ";
        return new Counterexample(key, object + "by the model " + model.name(), prefix, kept, end, because());
    }

    /**
     * Drops the early operations. Finds the latest time such that the operations invoked since then have no valid order
     * from any of the {@code possible} states. Operations that span that time are relaxed.
     */
    private void forgetThePast(Set<S> possible) {
        long[] beginnings =
                prefix.stream().mapToLong(Operation::invoked).distinct().toArray();
        int tooLate = beginnings.length;
        int begin = tooLate - 1;
        for (int more = 1; begin > 0 && !isImpossibleSince(beginnings[begin], possible); more *= 2) {
            tooLate = begin;
            begin = Math.max(0, begin - more);
        }
        while (begin > 0 && begin + 1 < tooLate) {
            int middle = (begin + tooLate) >>> 1;
            if (isImpossibleSince(beginnings[middle], possible)) {
                begin = middle;
            } else {
                tooLate = middle;
            }
        }
        if (begin > 0) {
            before = possible;
            kept = since(beginnings[begin]);
            relaxed = across(beginnings[begin]);
        }
    }

    private boolean isImpossibleSince(long moment, Set<S> possible) {
        return isImpossible(since(moment), across(moment), possible);
    }

    private List<Operation> since(long moment) {
        return prefix.stream().filter(each -> each.invoked() >= moment).toList();
    }

    private List<Operation> across(long moment) {
        return prefix.stream()
                .filter(each -> each.invoked() < moment && each.returned() >= moment)
                .toList();
    }

    private void relaxInPieces(int size) {
        for (int from = 0; from < kept.size(); ) {
            int to = Math.min(from + size, kept.size());
            List<Operation> fewer = new ArrayList<>(kept.subList(0, from));
            fewer.addAll(kept.subList(to, kept.size()));
            List<Operation> more = new ArrayList<>(relaxed);
            more.addAll(kept.subList(from, to));
            if (isImpossible(fewer, more, before)) {
                kept = fewer;
                relaxed = more;
            } else {
                from = to;
            }
        }
    }

    private boolean isImpossible(List<Operation> fewer, List<Operation> more, Collection<S> states) {
        if (fewer.isEmpty() || steps > STEPS) {
            gaveUp |= steps > STEPS;
            return false;
        }
        LinearizationSearch<S> search =
                search(fewer, more, limits.atMost(STEPS_A_TRIAL)).run(states);
        steps += search.steps();
        gaveUp |= search.end() == LinearizationSearch.End.GAVE_UP;
        return search.end() == LinearizationSearch.End.IMPOSSIBLE;
    }

    private LinearizationSearch<S> search(
            List<Operation> fewer, List<Operation> more, LinearizationSearch.Limits allowed) {
        LinearizationProblem problem = LinearizationProblem.relaxed(fewer, more, end, model, order);
        return new LinearizationSearch<>(model, problem, allowed, LinearizationSearch.Strategy.FEWEST_OPTIONAL_FIRST);
    }

    private List<String> because() {
        List<String> lines = new ArrayList<>();
        String what = kept.size() == 1
                ? "This operation is not possible at any time"
                : "No order of these " + kept.size() + " operations is possible";
        lines.add(what + despite() + '.');
        if (gaveUp) {
            lines.add("(Fewer operations may be enough: the search for a smaller set has reached its limit.)");
        }
        LinearizationSearch<S> search =
                search(kept, relaxed, limits.atMost(STEPS)).run(before);
        if (search.end() == LinearizationSearch.End.IMPOSSIBLE) {
            explain(search.farthest(), lines);
        }
        return lines;
    }

    private String despite() {
        String past = before.size() > 1 ? ", whatever the state was before" : "";
        if (relaxed.isEmpty()) {
            return past;
        }
        String others = relaxed.size() == 1 ? "the other operation" : "the " + relaxed.size() + " other operations";
        return past + (past.isEmpty() ? ", whenever " : " and whenever ") + others + " took effect";
    }

    /**
     * Adds a line for each state, up to a limit, in which a longest valid order with the fewest optional operations
     * ends.
     */
    private void explain(List<SearchNode<S>> farthest, List<String> lines) {
        int fewest = farthest.stream().mapToInt(SearchNode::usedCount).min().orElse(0);
        Map<String, SearchNode<S>> ends = new TreeMap<>();
        farthest.stream()
                .filter(step -> step.usedCount() == fewest)
                .forEach(step ->
                        ends.putIfAbsent(model.describe(step.configuration().state()), step));
        ends.forEach((state, step) -> {
            if (lines.size() < MOST_LINES) {
                lines.add(end(state, step.path()));
            } else if (lines.size() == MOST_LINES) {
                lines.add("There are " + ends.size() + " such states in total.");
            }
        });
    }

    /** Describes a dead end: after {@code path}, one of the named operations must come next, but none is valid. */
    private String end(String state, List<Operation> path) {
        List<Operation> open = kept.stream()
                .filter(each -> each.returned() <= end && !path.contains(each))
                .toList();
        long limit = open.stream().mapToLong(Operation::returned).min().orElse(Operation.NEVER);
        String next =
                named(open.stream().filter(each -> each.invoked() <= limit).toList());
        return path.isEmpty()
                ? "In the state " + state + ", the first operation cannot be " + next + "."
                : "After " + named(path) + " the state is " + state + ", and the next operation cannot be " + next
                        + ".";
    }

    private static String named(List<Operation> operations) {
        int hidden = Math.max(0, operations.size() - MOST_NAMED);
        List<String> names = operations.subList(hidden, operations.size()).stream()
                .map(operation -> "#" + operation.number() + " (" + Timeline.name(operation) + ")")
                .toList();
        return (hidden == 0 ? "" : hidden + " others, ") + String.join(", ", names);
    }
}
