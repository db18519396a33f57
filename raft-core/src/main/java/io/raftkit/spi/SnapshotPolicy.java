package io.raftkit.spi;

import io.raftkit.model.RaftConfig;

/** Decides when to take a snapshot. Called on the event loop that applies commands, after each batch of entries. */
@FunctionalInterface
public interface SnapshotPolicy {
    /** Whether a snapshot is due. */
    boolean isDue(Since since);

    /**
     * A snapshot after {@link RaftConfig#snapshotEntries()} or {@link RaftConfig#snapshotLogBytes()}, however large the
     * state is.
     */
    static SnapshotPolicy of(RaftConfig config) {
        return since -> since.entries() >= config.snapshotEntries() || since.logBytes() >= config.snapshotLogBytes();
    }

    /**
     * Counters since the last snapshot, or since the node was started.
     *
     * @param entries applied entries
     * @param logBytes their size in the log
     * @param nanos elapsed nanoseconds
     * @param snapshotBytes the length of the state in the last snapshot, 0 if there is none
     */
    record Since(long entries, long logBytes, long nanos, long snapshotBytes) {
        /** A copy in which every counter except {@code snapshotBytes} is divided by {@code divisor}. */
        public Since dividedBy(double divisor) {
            return new Since(
                    (long) (entries / divisor), (long) (logBytes / divisor), (long) (nanos / divisor), snapshotBytes);
        }
    }
}
