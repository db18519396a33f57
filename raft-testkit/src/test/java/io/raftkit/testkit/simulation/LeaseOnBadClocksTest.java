package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Leases are safe while machines are suspended, and while the clock drift stays within the configured limit. Beyond the
 * limit the simulation finds stale reads, which shows that it would notice a wrong lease.
 */
@Tag("full")
class LeaseOnBadClocksTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(200);

    /** Clocks run up to 20 % too fast or too slow. */
    private static final double DRIFT = 0.2;

    private static final int SEEDS = 300;

    @Test
    void aLeaseThatAccountsForTheClockDriftIsSafe() {
        for (long seed = 0; seed < SEEDS; seed++) {
            assertThat(readsBehindALeadersBack(seed, DRIFT, Cluster::isolate))
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /** The leader's monotonic clock stands still, but another leader is elected meanwhile. */
    @Test
    void aLeaseEndsWhileTheMachineOfTheLeaderIsSuspended() {
        for (long seed = 0; seed < SEEDS; seed++) {
            assertThat(readsBehindALeadersBack(
                            seed,
                            DRIFT,
                            (cluster, leader) -> cluster.suspend(leader, ELECTION_TIMEOUT.multipliedBy(20))))
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void aLeaseThatIgnoresTheClockDriftAllowsStaleReads() {
        Optional<String> found = Optional.empty();
        for (long seed = 0; seed < SEEDS && found.isEmpty(); seed++) {
            found = readsBehindALeadersBack(seed, 0, Cluster::isolate);
        }
        assertThat(found).hasValueSatisfying(finding -> assertThat(finding).contains("property: No Lease Overlap"));
    }

    /**
     * Separates a leader from its peers but not from its clients, lets another leader commit a write, then reads from
     * the old leader.
     */
    private static Optional<String> readsBehindALeadersBack(
            long seed, double allowed, BiConsumer<Cluster, NodeId> separate) {
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(ELECTION_TIMEOUT)
                .heartbeatInterval(ELECTION_TIMEOUT.dividedBy(10))
                .maxClockDrift(allowed)
                .build();
        Cluster cluster =
                new Cluster(seed, ClusterSettings.healthy(3).with(config).with(0, DRIFT));
        cluster.changeMembership(members -> members.withLeaseMillis((int) ELECTION_TIMEOUT.toMillis()));
        cluster.runFor(ELECTION_TIMEOUT);
        NodeId old = cluster.leader();
        separate.accept(cluster, old);
        try {
            NodeId next = nextLeader(cluster, old);
            CompletableFuture<Bytes> written = cluster.proposeAt(next, "b");
            cluster.runUntil("a write", written::isDone);
            assertThat(written).isCompleted();
            CompletableFuture<Bytes> read = cluster.queryAt(old, Consistency.LEASE);
            cluster.runUntil("an answer", read::isDone);
            return Optional.empty();
        } catch (AssertionError violation) {
            return Optional.of(Objects.requireNonNull(violation.getMessage()));
        }
    }

    private static NodeId nextLeader(Cluster cluster, NodeId old) {
        cluster.runUntil("another leader", () -> leads(cluster, old).isPresent());
        return leads(cluster, old).orElseThrow();
    }

    private static Optional<NodeId> leads(Cluster cluster, NodeId old) {
        return cluster.others(old).stream()
                .filter(node -> cluster.status(node).isLeader())
                .findFirst();
    }
}
