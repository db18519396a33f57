package io.raftkit.testkit.simulation;

import io.raftkit.testkit.simulation.cluster.Counters;
import io.raftkit.testkit.simulation.host.Deployment;
import io.raftkit.testkit.simulation.host.HostCounters;
import java.time.Duration;

/**
 * Statistics of a run of hosts in which every property held.
 *
 * @param traceHash hash of the run; equal runs have equal hashes
 * @param simulated virtual time that passed
 * @param events tasks that ran on the event loops
 * @param acknowledged client requests that succeeded
 * @param crashes crashes of hosts
 * @param failures nodes that stopped because their state machine was made to fail
 * @param snapshotsInstalled snapshots that nodes restored
 * @param removals replicas removed
 * @param recreations groups that were deleted and created again
 * @param moves replicas moved
 * @param drains hosts drained
 * @param wakeUps idle groups without heartbeats of their own that lost their leader, and elected another one without a
 *     request
 */
public record HostSimulationReport(
        long seed,
        long traceHash,
        Duration simulated,
        long events,
        int hosts,
        int groups,
        long acknowledged,
        long crashes,
        long failures,
        long snapshotsInstalled,
        long removals,
        long recreations,
        long moves,
        long drains,
        long wakeUps) {
    static HostSimulationReport of(long seed, Deployment deployment) {
        Counters counters = deployment.counters();
        HostCounters ofHosts = deployment.hostCounters();
        return new HostSimulationReport(
                seed,
                deployment.traceHash(),
                Duration.ofNanos(deployment.time().now()),
                deployment.time().events(),
                deployment.hosts().size(),
                deployment.groups().size(),
                counters.acknowledged,
                counters.crashes,
                counters.breakdowns,
                counters.snapshotsInstalled,
                ofHosts.removals,
                ofHosts.recreations,
                ofHosts.moves,
                ofHosts.drains,
                ofHosts.wakeUps);
    }
}
