package io.raftkit.server.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.server.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HealthTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);
    private static final NodeHealth READY = new NodeHealth(true, true, Duration.ZERO, "");

    private CompletableFuture<Bytes> read = CompletableFuture.completedFuture(Bytes.EMPTY);

    private static NodeHealth withoutLeader(Duration time) {
        return new NodeHealth(true, false, time, "n1 knows no leader: n2 is not connected");
    }

    private int answer(String probe, NodeHealth node) {
        return Health.answer("/health/" + probe, node, ELECTION_TIMEOUT, () -> read)
                .join()
                .status();
    }

    @Test
    void aProcessWithoutALeaderIsLive() {
        assertThat(answer("live", withoutLeader(Duration.ofDays(1)))).isEqualTo(200);
    }

    @Test
    void aFailedNodeIsNeitherLiveNorReady() {
        NodeHealth failed = new NodeHealth(false, false, Duration.ofDays(1), "n1 has failed: the disk is gone");
        assertThat(answer("live", failed)).isEqualTo(503);
        assertThat(answer("serving", failed)).isEqualTo(503);
        assertThat(answer("ready", failed)).isEqualTo(503);
    }

    @Test
    void aNodeThatReadsIsServingAndReady() {
        assertThat(answer("serving", READY)).isEqualTo(200);
        assertThat(answer("ready", READY)).isEqualTo(200);
    }

    @Test
    void aNodeThatCannotReadIsNeither() {
        read = CompletableFuture.failedFuture(new IllegalStateException("no"));
        assertThat(answer("serving", READY)).isEqualTo(503);
        assertThat(answer("ready", READY)).isEqualTo(503);
    }

    /** Kubernetes then starts the next node, without which there may be no leader. */
    @Test
    void aNodeThatFindsNoLeaderIsReadyAfterTenElectionTimeouts() {
        assertThat(answer("ready", withoutLeader(Duration.ofSeconds(30).minusNanos(1))))
                .isEqualTo(503);
        assertThat(answer("ready", withoutLeader(Duration.ofSeconds(30)))).isEqualTo(200);
        assertThat(answer("serving", withoutLeader(Duration.ofSeconds(30)))).isEqualTo(503);
    }

    @Test
    void aNodeThatWaitsForItsMembersIsReadyAndServesOnceTheyRun() {
        try (VirtualCluster cluster = new VirtualCluster()) {
            RaftNode node = cluster.start("n1", builder -> builder.members("n1=a", "n2=b"));
            cluster.pass(ELECTION_TIMEOUT.multipliedBy(10));
            assertThat(answer("ready", node.health())).isEqualTo(200);
            assertThat(answer("serving", node.health())).isEqualTo(503);

            cluster.start("n2", builder -> builder.members("n1=a", "n2=b"));
            cluster.get(node.whenReady());

            assertThat(answer("ready", node.health())).isEqualTo(200);
            assertThat(answer("serving", node.health())).isEqualTo(200);
        }
    }

    @Test
    void theAnswerSaysWhy() {
        HttpResponse answer = Health.answer(
                        "/health/serving", withoutLeader(Duration.ofSeconds(1)), ELECTION_TIMEOUT, () -> read)
                .join();
        assertThat(answer.body().toUtf8()).isEqualTo("n1 knows no leader: n2 is not connected\n");
    }

    @Test
    void aNodeThatCannotReadNamesItsFullDisk() {
        NodeHealth full = new NodeHealth(true, true, Duration.ZERO, "n1 has no disk space");
        read = CompletableFuture.failedFuture(new IllegalStateException("no"));
        HttpResponse answer = Health.answer("/health/serving", full, ELECTION_TIMEOUT, () -> read)
                .join();
        assertThat(answer.body().toUtf8()).isEqualTo("this node cannot read: no; n1 has no disk space\n");
    }

    @Test
    void anUnknownProbeIsNotFound() {
        assertThat(answer("lively", READY)).isEqualTo(404);
    }
}
