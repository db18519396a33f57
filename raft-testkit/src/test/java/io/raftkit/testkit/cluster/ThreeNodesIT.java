package io.raftkit.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.error.RaftException.Retry;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.RoleChanges;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Three nodes on threads, in real time, with a network in memory. If the process is paused, the leader may change, and
 * the outcome of some writes is unknown: each of them counts once or not at all.
 */
@Timeout(600)
class ThreeNodesIT {
    private static final RaftConfig CONFIG =
            RaftConfig.builder().snapshotEntries(2_000).trailingEntries(100).build();

    private final ExecutorService clients = Executors.newFixedThreadPool(64);
    private final AtomicInteger unknownWrites = new AtomicInteger();
    private final RoleChanges roles = new RoleChanges();

    @AutoClose
    private final TestCluster<Counter> cluster = TestCluster.builder(3, id -> new Counter())
            .config(CONFIG)
            .configure((id, node) -> node.listener(roles))
            .start();

    private long write(RaftNode node) {
        return Counter.countIn(roles.ask(
                cluster::leader,
                () -> node.propose(Bytes.EMPTY).whenComplete((count, failure) -> {
                    if (failure instanceof RaftException refusal && refusal.retry() != Retry.SAFE) {
                        unknownWrites.incrementAndGet();
                    }
                })));
    }

    private long read(RaftNode node) {
        return Counter.countIn(roles.ask(cluster::leader, () -> node.query(Bytes.EMPTY)));
    }

    /** Exactly the number of acknowledged writes, unless the outcome of others is unknown. */
    private void assertCounts(long sum, long acknowledged) {
        assertThat(sum).isBetween(acknowledged, acknowledged + unknownWrites.get());
    }

    @AfterEach
    void close() {
        clients.shutdownNow();
    }

    @Test
    void everyNodeReadsTheWritesOfAllNodes() {
        List<RaftNode> nodes = cluster.nodes();
        List<CompletableFuture<Long>> results = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            RaftNode any = nodes.get(i % nodes.size());
            results.add(CompletableFuture.supplyAsync(() -> write(any), clients));
        }
        Set<Long> distinct = new HashSet<>();
        results.forEach(result -> distinct.add(result.join()));
        assertThat(distinct).as("every write counted once").hasSize(10_000);
        long expected = 10_000;
        for (RaftNode node : nodes) {
            expected++;
            assertCounts(write(node), expected);
            for (RaftNode reader : nodes) {
                assertCounts(read(reader), expected);
            }
            // Snapshots are written while the node applies further entries.
            cluster.await("a snapshot of " + node.id(), () -> node.status().snapshotIndex() > 0);
        }
    }
}
