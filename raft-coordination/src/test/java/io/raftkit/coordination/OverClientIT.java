package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.StateMachines;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Processes that host no node use the same locks, here beside another state machine of the cluster. */
class OverClientIT {
    @Test
    void locksPassBetweenAClientAndANode() throws Exception {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        try (TestCluster<?> cluster = TestCluster.start(
                        1,
                        () -> StateMachines.of("other", Coordination.stateMachine())
                                .and("coordination", Coordination.stateMachine()));
                ClientPort port = ClientPort.open(cluster.leader(), address);
                RaftClient client = RaftClient.connect("n1=" + address);
                Coordination here = Coordination.on(cluster.leader().machine("coordination"));
                Coordination there = Coordination.on(client.machine("coordination"))) {
            for (int i = 0; i < 20; i++) {
                Held first = here.lock("a").acquire(ChronoUnit.FOREVER.getDuration());
                CompletableFuture<Held> next = there.lock("a").acquireAsync();
                assertThat(there.lock("a").tryAcquire()).isEmpty();
                first.close();
                Held second = next.get(1, TimeUnit.MINUTES);
                assertThat(second.token()).isGreaterThan(first.token());
                assertThat(second.isSurelyMine()).isTrue();
                second.close();
            }
            there.counter("n").addAndGet(5);
            assertThat(here.counter("n").get()).isEqualTo(5);
            assertThat(port.port()).isPositive();
        }
    }
}
