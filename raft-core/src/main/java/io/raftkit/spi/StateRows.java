package io.raftkit.spi;

import io.raftkit.model.Bytes;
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
}
