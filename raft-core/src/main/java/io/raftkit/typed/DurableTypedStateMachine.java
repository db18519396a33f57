package io.raftkit.typed;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.DurableStateMachine.Commit;

/**
 * A {@link TypedStateMachine} that keeps its state on disk. The rules of {@link DurableStateMachine} apply, also to
 * {@link #capture} and {@link #restore}. On MapDB, extend {@code MapDbTypedStateMachine}.
 *
 * @param <C> the commands
 * @param <Q> the queries
 * @param <R> the results of both
 */
public interface DurableTypedStateMachine<C, Q, R> extends TypedStateMachine<C, Q, R> {
    /** The position that was stored with the state on disk. See {@link DurableStateMachine#position}. */
    Bytes position();

    /** Ends a transaction, and stores {@code position} in it. See {@link DurableStateMachine#commit}. */
    Commit commit(Bytes position);

    /** Whether the state should be committed now. See {@link DurableStateMachine#isCommitDue}. */
    default boolean isCommitDue() {
        return false;
    }

    /** The approximate size of the state on disk, in bytes. See {@link DurableStateMachine#sizeBytes}. */
    default long sizeBytes() {
        return 0;
    }
}
