package io.raftkit.testkit.simulation.environment;

import io.raftkit.spi.SharedLog;

/** The shared log of a simulated host, from one start to the next crash or stop. */
public interface CrashableSharedLog extends SharedLog {
    /** Makes pending writes durable soon; called when all disk faults end. */
    void flushSoon();

    /**
     * Lets the power fail during one of the next changes of the disk. The caller must call {@link #crash} afterwards.
     */
    void powerOffSoon();

    /** Simulates a crash: unsynced writes may be lost, and the store no longer reports anything. */
    void crash();

    /** Whether a write or a sync has failed, so that the host must restart. */
    boolean hasFailed();
}
