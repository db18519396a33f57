package io.raftkit.store;

import java.io.IOException;

/**
 * A log whose recovery treats an invalid last batch as a torn write, unless a later write proves that the batch was
 * durable. On an idle log, corruption of the last batch would thus go unnoticed, so the store makes the log write a
 * small record (the mark) within a second. Methods are called only while there are no unsynced changes.
 */
public interface IdleMark {
    /** Whether no later record proves yet that the last batch of writes is durable, so that {@link #mark} is needed. */
    boolean needsMark();

    /**
     * Durably writes the record that proves the last batch durable, if there is space. An exception is a failure of the
     * log.
     */
    void mark() throws IOException;
}
