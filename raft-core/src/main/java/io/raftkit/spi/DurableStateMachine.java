package io.raftkit.spi;

import io.raftkit.model.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;

/**
 * A state machine that keeps its state on disk, for states that are larger than the heap or slow to restore.
 *
 * <p>The node commits the state to disk every few seconds, not after each command: the log has the later commands. When
 * the node starts again, it continues from the last commit, and applies only what comes after. It writes a snapshot
 * only when another server needs one, when {@code RaftNode.snapshot()} asks for one, or by a policy that you set.
 *
 * <pre>
 *   log          1 ... 80  81 82 83 84 85
 *   state        commit at 80 │ applied, lost in a crash, and applied again
 * </pre>
 *
 * <p>After a crash at any time, the state must be exactly that of the last commit or of the one before, together with
 * its position. In particular, commands that were applied after a commit must leave no trace. Use the transactions of a
 * store for that: one from each commit to the next.
 *
 * <p>The same rules apply as for every {@link StateMachine}, except that a new object may open an existing state. Close
 * the state after the node. {@code DurableStateMachineContract} in {@code raft-testkit} tests a state machine.
 *
 * <h2>Threads</h2>
 *
 * <p>One thread applies the commands, answers the queries, and calls {@link #commit} and {@link #restore}. It serves no
 * other group, also on a host or with your own {@link EventLoops}. So a transaction may belong to that thread, as in
 * Spring or Hibernate. Only the calls during the start, such as {@link #position}, come from another thread. In
 * addition, {@link Commit#finish} overlaps with later calls, except the next {@link #commit} or {@link #restore}.
 *
 * <p>That thread also makes the last commit of a clean stop. If {@code commit} waits for a lock that the caller of
 * {@code close()} holds, the node stops without it, and the next start applies the latest commands again.
 */
public interface DurableStateMachine extends StateMachine {
    /**
     * Marks a state machine, typed or not, whose transaction belongs to no thread, because it keeps its connection in a
     * field. Its calls still come one at a time, but from any thread: on a host it shares the threads of the other
     * groups, and a caller of {@code close()} that has locked it makes the last commit itself. The state machines for
     * MapDB and RocksDB have this mark. It also holds for the {@linkplain #wrappedStateMachines wrappers} around one.
     */
    interface AnyThread {}

    /**
     * The position: the node's record of how far it has applied the log, which {@link #commit} stored with the state.
     * Called when the node starts, before anything is applied.
     *
     * @return the bytes that the last commit was given; empty if the state is new
     */
    Bytes position();

    /**
     * Ends a transaction that contains the current state, and stores {@code position} in it. This should be fast,
     * because the node applies nothing meanwhile: leave slow work to {@link Commit#finish}. The next commit begins only
     * after {@code finish} has returned.
     *
     * <p>The node's log contains everything up to here durably, so the commit may become durable at once.
     *
     * @param position the bytes to return from {@link #position()}; usually less than 1 KiB, but it can reach many MiB,
     *     because it holds all answers that sessions have not confirmed
     */
    Commit commit(Bytes position);

    /**
     * Whether the node should call {@link #commit} now, because much has changed since the last call. Called after each
     * batch of commands. By default, only {@link #commitInterval} decides.
     */
    default boolean isCommitDue() {
        return false;
    }

    /**
     * Whether so much has changed since the running commit began that the node must apply nothing more until that
     * commit has finished. This bounds the memory of changes without blocking {@link #apply}, so queries are still
     * answered. Called after each batch of commands, while a commit runs. By default, the node does not wait.
     */
    default boolean isBacklogFull() {
        return false;
    }

    /**
     * The longest time from applying a command until the node calls {@link #commit}; 5 s by default. A longer interval
     * means fewer writes, more log, and more commands to apply again after a restart. Called once; must be positive.
     */
    default Duration commitInterval() {
        return Duration.ofSeconds(5);
    }

    /**
     * The approximate size of the state on disk, in bytes. The node retains up to this much log for lagging followers,
     * because sending that log is faster than sending the state. It always retains {@code RaftConfig.trailingBytes},
     * and more only while the disk has room for another copy of the state.
     */
    default long sizeBytes() {
        return 0;
    }

    /**
     * Captures the state of the last commit. Called directly after {@link #commit}, perhaps before it has finished.
     * Further commits happen while the capture is written.
     *
     * <p>If your database can copy only its latest commit, and slowly, just record the request here. Make the copy in
     * {@link Capture#writeTo} or at the start of the next {@link Commit#finish}, whichever comes first.
     */
    @Override
    Capture capture();

    /**
     * Replaces the state by one written by {@link Capture#writeTo}. The node calls {@link #commit} directly afterwards.
     * After a crash before that commit, the state must be either the previous state, or empty with an empty position;
     * the node then restores the snapshot again. If the snapshot store is not {@linkplain SnapshotStore#isDurable
     * durable}, the snapshot is gone, so the node can start only if the previous state was kept.
     *
     * <p>To restore a state that is larger than the heap, remove the stored log position first and commit in pieces.
     * Mark the restore as unfinished until {@link #commit}, and clear a state that you open with that mark. Do not
     * clear every state without a position: existing data that you want to import has none either.
     *
     * <p>While a node restores a snapshot, it needs disk space for both the old and the new state, answers no reads,
     * and leaves leadership to other members.
     */
    @Override
    void restore(InputStream source) throws IOException;

    /** The slow part of {@link DurableStateMachine#commit}, which makes the transaction durable. */
    @FunctionalInterface
    interface Commit {
        /** A commit that is durable already. */
        Commit DONE = () -> {};

        /**
         * Makes the commit durable. Called once, on another thread, while further commands are applied.
         *
         * @throws IOException if this commit is not durable, but a later one may be: for example, because the disk is
         *     full. The node keeps the log after its last commit, and tries again. It applies further commands until
         *     {@link #isCommitDue}.
         *     After any other exception, the node stops.
         */
        void finish() throws IOException;

        /**
         * Whether the store has left work to the next commit, such as freeing the space of removed values. The node
         * then commits again as soon as this commit has succeeded, even if it has applied nothing. False by default.
         */
        default boolean leavesWork() {
            return false;
        }
    }
}
