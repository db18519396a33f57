package io.raftkit.testkit.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientProcessTest {
    private static final long SECOND = 1_000_000_000;

    /** A client that left the leader after each such refusal could miss it with every attempt of its commands. */
    @Test
    void aClientStaysWithAnOverloadedLeader() {
        SimulatedCluster cluster = clusterWithRoomForOneRequest();
        ClientProcess client = new ClientProcess(cluster, new SplittableRandom(2));
        CompletableFuture<Session> session = Session.open(client, Duration.ofSeconds(60));
        cluster.run(10 * SECOND, session::isDone);
        NodeId leader = client.server();

        List<CompletableFuture<Bytes>> answers = Stream.generate(() -> Bytes.utf8("a command"))
                .limit(10)
                .map(command -> session.join().propose(command))
                .toList();
        boolean hasLeft = cluster.run(20 * SECOND, () -> !client.server().equals(leader));

        assertThat(hasLeft).isFalse();
        assertThat(answers).allMatch(answer -> answer.isDone() && !answer.isCompletedExceptionally());
    }

    /** The requests that fill a paused server never time out, so its refusals would keep the client for good. */
    @Test
    void aClientLeavesAPausedServerThatIsFull() {
        SimulatedCluster cluster = clusterWithRoomForOneRequest();
        ClientProcess client = new ClientProcess(cluster, new SplittableRandom(2));
        CompletableFuture<Session> session = Session.open(client, Duration.ofSeconds(60));
        cluster.run(10 * SECOND, session::isDone);
        SimulatedNode paused = cluster.node(client.server());
        paused.pause(1_000 * SECOND);
        var _ = paused.raft().orElseThrow().propose(Bytes.utf8("x".repeat(256)));

        CompletableFuture<Bytes> answer = session.join().propose(Bytes.utf8("a command"));
        cluster.run(40 * SECOND, answer::isDone);

        assertThat(answer).isCompleted();
        assertThat(client.server()).isNotEqualTo(paused.id());
    }

    private static SimulatedCluster clusterWithRoomForOneRequest() {
        ClusterSettings healthy = ClusterSettings.healthy(3);
        RaftConfig config = healthy.config().toBuilder()
                .maxCommandBytes(256)
                .maxPendingBytes(300)
                .forwardProposals(false)
                .build();
        SystemUnderTest withoutOracles = SystemUnderTest.standard().withOracles(oracle -> false);
        SimulatedCluster cluster = new SimulatedCluster(
                1, healthy.with(config), withoutOracles, FaultSchedule.everything(), "", new SplittableRandom(1));
        cluster.start();
        cluster.run(5 * SECOND, () -> false);
        return cluster;
    }
}
