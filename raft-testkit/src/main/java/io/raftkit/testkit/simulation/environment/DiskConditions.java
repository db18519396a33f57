package io.raftkit.testkit.simulation.environment;

import java.util.random.RandomGenerator;

/**
 * Latency and retention of a simulated disk.
 *
 * @param meanLatencyNanos mean time until a write is durable; exponentially distributed
 * @param stallProbability share of writes that stall
 * @param maxStallNanos longest additional latency of a write that stalls
 * @param lazyCompaction share of compactions that the log store skips, leaving the entries to a later compaction
 * @param snapshotsKept how many of the newest snapshots the store retains
 */
public record DiskConditions(
        long meanLatencyNanos, double stallProbability, long maxStallNanos, double lazyCompaction, int snapshotsKept) {
    /** Draws the time until a write is durable. */
    long latency(RandomGenerator random) {
        long latency = Draw.exponential(random, meanLatencyNanos);
        return Draw.chance(random, stallProbability) ? latency + random.nextLong(maxStallNanos) : latency;
    }
}
