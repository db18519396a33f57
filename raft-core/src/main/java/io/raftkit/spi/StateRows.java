package io.raftkit.spi;

import io.raftkit.model.Bytes;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A state machine, typed or not, that can list its data. The members of a cluster compare their initial rows, because
 * the log replicates only changes and would never correct a difference in the initial state. The base classes for MapDB
 * and RocksDB implement this.
 *
 * <p>Without this interface, a state on the heap is compared through its capture, and a state on disk is not compared.
 * Implement it if captures of equal states differ in more than their order, for example by a timestamp.
 */
public interface StateRows {
    /**
     * Passes the key and value of each row, in any order. Called when a node starts, before anything is applied.
     *
     * @return false to leave this state out of the comparison
     */
    boolean listRows(BiConsumer<Bytes, Bytes> rows);

    /**
     * Freezes the rows of a state on disk, so that members whose results have differed can compare their states. Called
     * like {@link DurableStateMachine#capture}: directly after a commit, and never while a capture is open. It should
     * be fast. By default, the state is not compared.
     */
    default Optional<Frozen> freezeRows() {
        return Optional.empty();
    }

    /** The rows of one commit. They are listed once, on another thread, while further commands are applied. */
    interface Frozen extends AutoCloseable {
        /**
         * Passes the key and value of each row, in any order, and leaves out nothing that belongs to the state.
         *
         * @return whether equal data always has equal bytes. Only then can other rows prove that a state is wrong
         */
        boolean list(BiConsumer<Bytes, Bytes> rows) throws IOException;

        @Override
        void close();
    }
}
