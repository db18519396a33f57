package io.raftkit.snapshot;

import io.raftkit.spi.SnapshotPolicy;
import java.time.Duration;

/**
 * Policies for when a node takes a snapshot. They can be combined: {@code or(everyEntries(100_000),
 * and(every(Duration.ofHours(1)), everyLogBytes(1 << 20)))}. With any policy, {@code RaftNode.snapshot()} takes one at
 * once.
 */
public final class SnapshotPolicies {
    private SnapshotPolicies() {}

    /**
     * Takes a snapshot after {@code count} applied entries.
     *
     * @param count at least 1
     */
    public static SnapshotPolicy everyEntries(long count) {
        atLeastOne(count, "entries");
        return since -> since.entries() >= count;
    }

    /**
     * Takes a snapshot after {@code bytes} of applied log entries.
     *
     * @param bytes at least 1
     */
    public static SnapshotPolicy everyLogBytes(long bytes) {
        atLeastOne(bytes, "bytes of log");
        return since -> since.logBytes() >= bytes;
    }

    /**
     * Takes a snapshot after an interval, if entries were applied in it. A node that applies nothing takes no
     * snapshots.
     *
     * @param time more than zero
     */
    public static SnapshotPolicy every(Duration time) {
        long nanos = time.toNanos();
        atLeastOne(nanos, "nanoseconds");
        return since -> since.nanos() >= nanos;
    }

    /**
     * Takes a snapshot when the log has grown by {@code factor} times the size of the last snapshot. This keeps the
     * write amplification of snapshots constant as the state grows.
     *
     * @param factor more than zero; with 1, a node writes about as many bytes of snapshots as of log
     * @param leastBytes the minimum growth of the log, whatever the size of the last snapshot; at least 1
     */
    public static SnapshotPolicy growth(double factor, long leastBytes) {
        atLeastOne(leastBytes, "bytes of log");
        if (!(factor > 0)) {
            throw new IllegalArgumentException("factor is " + factor + ", must be more than zero");
        }
        return since -> since.logBytes() >= Math.max((double) leastBytes, factor * since.snapshotBytes());
    }

    /** Takes snapshots only on request. The log grows until then. */
    public static SnapshotPolicy manual() {
        return since -> false;
    }

    /** Takes a snapshot when both policies ask for one. */
    public static SnapshotPolicy and(SnapshotPolicy first, SnapshotPolicy second) {
        return since -> first.isDue(since) && second.isDue(since);
    }

    /** Takes a snapshot when either policy asks for one. */
    public static SnapshotPolicy or(SnapshotPolicy first, SnapshotPolicy second) {
        return since -> first.isDue(since) || second.isDue(since);
    }

    private static void atLeastOne(long count, String what) {
        if (count < 1) {
            throw new IllegalArgumentException("a snapshot every " + count + " " + what + ": must be at least 1");
        }
    }
}
