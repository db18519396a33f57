package io.raftkit.testkit.simulation;

import io.raftkit.testkit.simulation.cluster.Counters;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import java.time.Duration;

/**
 * Statistics of a run in which every property held.
 *
 * @param traceHash hash of the run; equal runs have equal hashes
 * @param simulated virtual time that passed
 * @param events tasks that ran on the event loops
 * @param messages messages delivered
 * @param members nodes in the cluster, including those that are not initial members
 * @param elections elections won
 * @param committed entries committed
 * @param acknowledged client requests that succeeded
 * @param refused client requests that failed without an effect
 * @param unknown client requests with an unknown outcome
 * @param crashes crashes of nodes
 * @param wipes disks that lost their data
 * @param breakdowns nodes that stopped or refused to start because of an injected disk fault
 * @param congestions reports from the network to a node that a link to a peer is congested
 * @param leftBroken nodes that stayed broken after the faults ended, while liveness was checked
 * @param configurations configurations committed
 * @param changes membership changes that succeeded
 * @param transfers transfers of leadership that succeeded
 * @param leaseReads reads sent with lease consistency
 * @param snapshotsTaken snapshots that nodes took of their own state
 * @param snapshotsInstalled snapshots that followers installed from other nodes
 * @param snapshotsResumed snapshot transfers that completed after an interruption by a crash or restart
 */
public record SimulationReport(
        long seed,
        long traceHash,
        Duration simulated,
        long events,
        long messages,
        int members,
        int elections,
        long committed,
        long acknowledged,
        long refused,
        long unknown,
        long crashes,
        long wipes,
        long breakdowns,
        long congestions,
        long leftBroken,
        long configurations,
        long changes,
        long transfers,
        long leaseReads,
        long snapshotsTaken,
        long snapshotsInstalled,
        long snapshotsResumed) {

    /** Collects the statistics of a cluster. */
    static SimulationReport of(SimulatedCluster cluster) {
        Counters counters = cluster.counters();
        return new SimulationReport(
                cluster.seed(),
                cluster.trace().hash(),
                Duration.ofNanos(cluster.time().now()),
                cluster.time().events(),
                cluster.network().delivered(),
                cluster.nodes().size(),
                cluster.oracles().elections(),
                cluster.oracles().committedLog().size(),
                counters.acknowledged,
                counters.refused,
                counters.unknown,
                counters.crashes,
                counters.wipes,
                counters.breakdowns,
                cluster.network().congestions(),
                counters.leftBroken,
                cluster.oracles().committedLog().configurations().size(),
                counters.changes,
                counters.transfers,
                counters.leaseReads,
                counters.snapshotsTaken,
                counters.snapshotsInstalled,
                counters.snapshotsResumed);
    }
}
