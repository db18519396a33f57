package io.raftkit.store;

import java.io.IOException;

/**
 * A log that takes an invalid last batch for a torn write, unless a later write proves that it was durable. An idle log
 * has no later write, so its store asks for a mark within a second. Called while no change waits for a sync.
 */
public interface IdleMark {
    /** Whether only a mark can prove that the last batch is durable. */
    boolean needsMark();

    /** Writes the mark durably, if there is space. An exception is a failure of the log. */
    void mark() throws IOException;
}
