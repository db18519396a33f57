package io.raftkit.testkit.history;

import java.util.Map;
import java.util.OptionalLong;

/**
 * The operations in the Raft log, with their indexes. It resolves the outcomes that clients did not learn.
 *
 * <p>It must be complete, because an operation that is not in it counts as never committed. Take it from a log when no
 * operation is in flight.
 */
public final class CommitOrder {
    private final Map<Long, Long> indices;

    private CommitOrder(Map<Long, Long> indices) {
        this.indices = indices;
    }

    /**
     * Creates an order from the {@linkplain Operation#number numbers} of all operations in the log and their indexes.
     */
    public static CommitOrder of(Map<Long, Long> indices) {
        return new CommitOrder(Map.copyOf(indices));
    }

    /** The index of an operation in the log; empty if it is not there. */
    public OptionalLong indexOf(Operation operation) {
        Long index = indices.get(operation.number());
        return index == null ? OptionalLong.empty() : OptionalLong.of(index);
    }

    /** Whether the log contains an operation. */
    public boolean contains(Operation operation) {
        return indices.containsKey(operation.number());
    }
}
