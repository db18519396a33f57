package io.raftkit.testkit.history;

import io.raftkit.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The operations to order: required ones, each between its invocation and its return, and optional ones.
 *
 * <p>A relaxed operation is optional and may take effect at any time. If there is still no order, the times of that
 * operation are not part of the contradiction.
 */
final class LinearizationProblem {
    private record OptionalOp(Operation operation, long invoked) {}

    private final List<Operation> operations = new ArrayList<>();
    private final List<OptionalOp> optional = new ArrayList<>();
    private final int[] after;
    private final int[] twins;

    private LinearizationProblem(
            List<Operation> kept, List<Operation> relaxed, long end, Model<?> model, @Nullable CommitOrder order) {
        // An optional read changes nothing, so it is left out.
        for (Operation operation : kept) {
            boolean isDone = operation.outcome() == Outcome.OK || operation.outcome() == Outcome.COMMITTED;
            if (isDone && operation.returned() <= end) {
                operations.add(operation);
            } else if (operation.outcome() != Outcome.FAILED && !model.isRead(operation.call())) {
                optional.add(new OptionalOp(operation, operation.invoked()));
            }
        }
        for (Operation operation : relaxed) {
            if (!model.isRead(operation.call())) {
                optional.add(new OptionalOp(operation, Long.MIN_VALUE));
            }
        }
        operations.sort(Comparator.comparingLong(Operation::invoked).thenComparingLong(Operation::number));
        optional.sort(Comparator.comparingLong(OptionalOp::invoked).thenComparingLong(each -> each.operation.number()));
        after = order == null ? new int[0] : chain(order);
        twins = twins();
    }

    /** The problem of ordering all {@code operations}; if {@code order} is given, they must follow the Raft log. */
    static LinearizationProblem of(List<Operation> operations, Model<?> model, @Nullable CommitOrder order) {
        return new LinearizationProblem(operations, List.of(), Operation.NEVER, model, order);
    }

    /**
     * The problem in which {@code kept} operations keep their times, and {@code relaxed} ones may take effect at any
     * time, or not at all.
     *
     * @param kept operations invoked no later than {@code end}; those that had succeeded by then are required
     */
    static LinearizationProblem relaxed(
            List<Operation> kept, List<Operation> relaxed, long end, Model<?> model, @Nullable CommitOrder order) {
        return new LinearizationProblem(kept, relaxed, end, model, order);
    }

    /** For each required operation, the position of the one before it in the log; -1 if there is none. */
    private int[] chain(CommitOrder order) {
        int[] before = new int[operations.size()];
        List<Integer> inLog = new ArrayList<>();
        for (int i = 0; i < before.length; i++) {
            before[i] = -1;
            if (order.contains(operations.get(i))) {
                inLog.add(i);
            }
        }
        inLog.sort(
                Comparator.comparingLong(i -> order.indexOf(operations.get(i)).orElseThrow()));
        for (int i = 1; i < inLog.size(); i++) {
            before[inLog.get(i)] = inLog.get(i - 1);
        }
        return before;
    }

    /**
     * For each optional operation, the position of the previous equal one, or -1. Equal optional operations are
     * interchangeable, so the search uses them only in this order.
     */
    private int[] twins() {
        record Signature(
                Call call, Outcome outcome, @Nullable Object output) {}
        int[] previous = new int[optional.size()];
        Map<Signature, Integer> last = new HashMap<>();
        for (int i = 0; i < previous.length; i++) {
            Operation operation = optional.get(i).operation;
            Signature signature = new Signature(operation.call(), operation.outcome(), operation.output());
            Integer twin = last.put(signature, i);
            previous[i] = twin == null ? -1 : twin;
        }
        return previous;
    }

    /** The number of required operations. */
    int size() {
        return operations.size();
    }

    /** A required operation; they are sorted by their invocation. */
    Operation operation(int i) {
        return operations.get(i);
    }

    /** The position of the required operation that precedes required operation {@code i} in the log, or -1. */
    int after(int i) {
        return after.length == 0 ? -1 : after[i];
    }

    /** The number of operations that a valid order may leave out, such as writes with an unknown outcome. */
    int optionalSize() {
        return optional.size();
    }

    /** An optional operation; they are sorted by the earliest time at which they may take effect. */
    Operation optional(int i) {
        return optional.get(i).operation;
    }

    /** The earliest time at which an optional operation may take effect. */
    long optionalFrom(int i) {
        return optional.get(i).invoked;
    }

    /** The position of the equal optional operation that must be used before optional operation {@code i}, or -1. */
    int twin(int i) {
        return twins[i];
    }
}
