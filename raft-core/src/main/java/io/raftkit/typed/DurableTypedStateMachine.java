package io.raftkit.typed;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.DurableStateMachine.Commit;
import java.time.Duration;

/**
 * A {@link TypedStateMachine} that keeps its state on disk. The rules of {@link DurableStateMachine} apply, also to
 * {@link #capture} and {@link #restore}. Extend {@code MapDbTypedStateMachine} or {@code RocksDbTypedStateMachine} for
 * those stores.
 *
 * @param <C> the type of commands, usually a sealed interface of records
 * @param <Q> the type of queries
 * @param <R> the result type of commands and queries
 */
public interface DurableTypedStateMachine<C, Q, R> extends TypedStateMachine<C, Q, R> {
    /** The bytes that the last {@link #commit} stored with the state. See {@link DurableStateMachine#position}. */
    Bytes position();

    /** Ends a transaction, and stores {@code position} in it. See {@link DurableStateMachine#commit}. */
    Commit commit(Bytes position);

    /** Whether the node should call {@link #commit} now. See {@link DurableStateMachine#isCommitDue}. */
    default boolean isCommitDue() {
        return false;
    }

    /** Whether the node must wait for the running commit. See {@link DurableStateMachine#isBacklogFull}. */
    default boolean isBacklogFull() {
        return false;
    }

    /** The longest time between applying a command and storing it. See {@link DurableStateMachine#commitInterval}. */
    default Duration commitInterval() {
        return Duration.ofSeconds(5);
    }

    /** The approximate size of the state on disk, in bytes. See {@link DurableStateMachine#sizeBytes}. */
    default long sizeBytes() {
        return 0;
    }
}
