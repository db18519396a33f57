package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A timeout is extended only while a leader can answer. With a second for each call, these tests would hang. */
@Tag("full")
@Timeout(120)
class ShortTimeoutsIT {
    private static final Duration SHORTEST = Duration.ofNanos(1);
    private static final List<Duration> TIMEOUTS = List.of(SHORTEST, Duration.ZERO, Duration.ofSeconds(-1));
    private static final int CALLS = 500;

    @Test
    void nodeAndClientWaitForTheAnswerOnlyWhileThereIsALeader() throws Exception {
        try (TestCluster<?> cluster = TestCluster.start(2, Coordination::stateMachine)) {
            RaftNode node = cluster.leader();
            NodeId other = cluster.followers().get(0).id();
            try (ClientPort port = ClientPort.open(node, "127.0.0.1:0");
                    RaftClient client = RaftClient.connect(node.id() + "=127.0.0.1:" + port.port());
                    Coordination here = Coordination.on(node);
                    Coordination there = Coordination.on(client)) {
                assertGetsFreeLock(here);
                assertGetsFreeLock(there); // before it has a connection or a session

                cluster.stop(other);
                cluster.await("the loss of the leader", () -> node.status().leader() == null);
                assertTimesOut(here);
                assertTimesOut(there);

                cluster.restart(other);
                here.lock("timed out").acquire().close();
                there.lock("timed out").acquire().close();
                assertGetsFreeLock(here);
                assertGetsFreeLock(there);
            }
        }
    }

    @Test
    void clientDoesNotWaitForServersThatAreDown() {
        try (RaftClient client = RaftClient.connect(
                        "n1=127.0.0.1:" + LoopbackPorts.next(), "127.0.0.1:" + LoopbackPorts.next());
                Coordination coordination = Coordination.on(client)) {
            assertTimesOut(coordination);
        }
    }

    private static void assertTimesOut(Coordination coordination) {
        for (int i = 0; i < CALLS; i++) {
            Duration timeout = TIMEOUTS.get(i % TIMEOUTS.size());
            assertThatThrownBy(() -> coordination.lock("timed out").acquire(timeout))
                    .isInstanceOf(TimeoutException.class);
        }
    }

    /** On a stalled machine, the answer may take longer than the second that the call must wait for it. */
    private static void assertGetsFreeLock(Coordination coordination) throws InterruptedException {
        long begun = System.nanoTime();
        try {
            coordination.lock(UUID.randomUUID().toString()).acquire(SHORTEST).close();
        } catch (TimeoutException e) {
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        }
    }
}
