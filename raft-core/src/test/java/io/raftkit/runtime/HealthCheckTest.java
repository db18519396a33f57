package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.NodeHealth;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HealthCheckTest {
    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void membersWithALeaderAreReady() {
        assertThat(cluster.node("n1").health()).isEqualTo(new NodeHealth(true, true, Duration.ZERO, ""));
        assertThat(cluster.node("n2").health()).isEqualTo(new NodeHealth(true, true, Duration.ZERO, ""));
    }

    @Test
    void theOnlySurvivorIsLiveAndNamesThoseThatAreMissing() {
        cluster.stop("n2");
        cluster.stop("n3");
        cluster.await(() -> !cluster.node("n1").health().isReady());
        cluster.pass(Duration.ofSeconds(12));

        NodeHealth health = cluster.node("n1").health();
        assertThat(health.isLive()).isTrue();
        assertThat(health.withoutLeader()).isGreaterThanOrEqualTo(Duration.ofSeconds(12));
        assertThat(health.reason()).isEqualTo("n1 has known no leader for 12 s: n2 and n3 are not connected");
    }

    @Test
    void lessThanASecondWithoutALeaderIsReportedInMilliseconds() {
        cluster.stop("n2");
        cluster.stop("n3");
        cluster.await(() -> !cluster.node("n1").health().isReady());

        assertThat(cluster.node("n1").health().reason()).matches("n1 has known no leader for [1-9]\\d{0,2} ms: .*");
    }

    @Test
    void aClosedNodeIsNeitherLiveNorReady() {
        RaftNode node = cluster.node("n1");
        cluster.stop("n1");

        assertThat(node.health().isLive()).isFalse();
        assertThat(node.health().isReady()).isFalse();
        assertThat(node.health().reason()).isEqualTo("n1 is closed");
    }
}
