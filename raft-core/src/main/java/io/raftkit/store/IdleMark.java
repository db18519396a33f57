package io.raftkit.store;

import java.io.IOException;

/**
 * A log whose recovery treats an invalid last batch as a torn write, unless a later write proves that the batch was
 * durable. On an idle log, corruption of the last batch would thus go unnoticed, so the store has a small record (the
 * mark) written within a second. Methods are called only while there are no unsynced changes.
 */
public interface IdleMark {
    /** Whether only a mark can prove that the last batch is durable. */
    boolean needsMark();

    /** Writes the mark durably, if there is space. An exception is a failure of the log. */
    void mark() throws IOException;
}
