package io.raftkit.bench.compare.measurement;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkit.bench.cluster.LoadGenerator;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Result of one scenario in one round. The record's components are the fields of {@code results.json}.
 *
 * @param scenario library, workload and load
 * @param round number of the round, from 1
 * @param perSecond completed requests a second
 * @param latency from the time when requests should have been sent, in microseconds
 * @param fromSubmission from the time when they were sent, in microseconds; the same as {@code latency} in a closed
 *     loop
 * @param cpuMicrosPerOperation processor time per request in microseconds, of all members and the load generator
 * @param cpuPercent the same processor time, in percent of one core
 * @param bytesPerOperation bytes per request allocated on the heap of the JVM with the load generator
 * @param writtenBytesPerOperation bytes per request that all members wrote to disks; 0 and omitted if unknown
 * @param collections number of garbage collections, young and full
 * @param collectionMillis total duration of the garbage collections
 * @param fullCollections number of full garbage collections
 * @param foreignCpuPercent processor time of other processes and guests, in percent of one core; -1 if unknown
 * @param stolenPercent all processor time that a hypervisor took, in percent of one core; omitted if it is 0
 * @param leaderChanges how often the leader changed under load; requests that failed were sent again. {@code
 *     results.json} omits it if it is 0
 * @param cpuByRole processor time per request of each process; {@code null} and omitted if the members share a process,
 *     if the leader changed, or if no request completed
 * @param counts allocation, system calls and context switches per request; {@code null} and omitted without requests
 * @param failure why the measurement failed; {@code null} if it succeeded
 */
public record Measurement(
        Scenario scenario,
        int round,
        double perSecond,
        Latency latency,
        Latency fromSubmission,
        double cpuMicrosPerOperation,
        double cpuPercent,
        double bytesPerOperation,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) double writtenBytesPerOperation,
        long collections,
        long collectionMillis,
        long fullCollections,
        double foreignCpuPercent,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) double stolenPercent,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int leaderChanges,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CpuByRole cpuByRole,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Counts counts,
        @Nullable String failure) {

    /** Creates a result whose {@code counts} and {@code cpuByRole} are {@code null}. */
    public Measurement(
            Scenario scenario,
            int round,
            double perSecond,
            Latency latency,
            Latency fromSubmission,
            double cpuMicrosPerOperation,
            double cpuPercent,
            double bytesPerOperation,
            double writtenBytesPerOperation,
            long collections,
            long collectionMillis,
            long fullCollections,
            double foreignCpuPercent,
            double stolenPercent,
            int leaderChanges,
            @Nullable String failure) {
        this(
                scenario,
                round,
                perSecond,
                latency,
                fromSubmission,
                cpuMicrosPerOperation,
                cpuPercent,
                bytesPerOperation,
                writtenBytesPerOperation,
                collections,
                collectionMillis,
                fullCollections,
                foreignCpuPercent,
                stolenPercent,
                leaderChanges,
                null,
                null,
                failure);
    }

    /** Percentiles in microseconds. */
    public record Latency(double p50, double p90, double p99, double p999, double max) {
        public static final Latency NONE = new Latency(0, 0, 0, 0, 0);
        private static final double NANOS_PER_MICRO = 1000;

        static Latency of(Histogram nanos) {
            return new Latency(
                    nanos.getValueAtPercentile(50) / NANOS_PER_MICRO,
                    nanos.getValueAtPercentile(90) / NANOS_PER_MICRO,
                    nanos.getValueAtPercentile(99) / NANOS_PER_MICRO,
                    nanos.getValueAtPercentile(99.9) / NANOS_PER_MICRO,
                    nanos.getMaxValue() / NANOS_PER_MICRO);
        }
    }

    public static Measurement of(Scenario scenario, LoadGenerator.Latencies latencies, ProcessCosts costs) {
        long operations = Math.max(1, latencies.count());
        return new Measurement(
                scenario,
                0,
                latencies.count() * 1e3 / scenario.windowMillis(),
                Latency.of(latencies.fromIntended()),
                Latency.of(latencies.fromSubmission()),
                costs.cpuNanos() / 1e3 / operations,
                100.0 * costs.cpuNanos() / costs.nanos(),
                (double) costs.allocatedBytes() / operations,
                (double) costs.writtenBytes() / operations,
                costs.collections(),
                costs.collectionMillis(),
                costs.fullCollections(),
                costs.judgeOtherLoad(),
                100.0 * costs.stolenNanos() / costs.nanos(),
                0,
                null,
                null,
                null);
    }

    public static Measurement failed(Scenario scenario, int round, String failure) {
        return new Measurement(scenario, round, 0, Latency.NONE, Latency.NONE, 0, 0, 0, 0, 0, 0, 0, -1, 0, 0, failure);
    }

    public boolean succeeded() {
        return failure == null;
    }

    public Measurement inRound(int number) {
        return with(number, leaderChanges, cpuByRole, counts);
    }

    public Measurement withLeaderChanges(int number) {
        return with(round, number, cpuByRole, counts);
    }

    public Measurement withCpuByRole(CpuByRole perRequest) {
        return with(round, leaderChanges, perRequest, counts);
    }

    public Measurement withCounts(Counts perRequest) {
        return with(round, leaderChanges, cpuByRole, perRequest);
    }

    private Measurement with(int number, int changes, @Nullable CpuByRole byRole, @Nullable Counts counted) {
        return new Measurement(
                scenario,
                number,
                perSecond,
                latency,
                fromSubmission,
                cpuMicrosPerOperation,
                cpuPercent,
                bytesPerOperation,
                writtenBytesPerOperation,
                collections,
                collectionMillis,
                fullCollections,
                foreignCpuPercent,
                stolenPercent,
                changes,
                byRole,
                counted,
                failure);
    }
}
