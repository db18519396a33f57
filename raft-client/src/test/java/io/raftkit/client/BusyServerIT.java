package io.raftkit.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.fixtures.Echo;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.cluster.TestCluster;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class BusyServerIT {
    @Test
    void aQueryIsNotRepeatedAfterTheFailuresOfABusyStateMachine() {
        Queue<RaftException> failures = new ConcurrentLinkedQueue<>(List.of(
                new OverloadedException("bytes"),
                new OverloadedException("backlog", true),
                new ReadTimeoutException("quorum"),
                new ReadTimeoutException("begun", true)));
        Echo failing = new Echo() {
            @Override
            public Bytes query(Bytes query) {
                throw failures.remove();
            }
        };
        try (TestCluster<Echo> cluster = TestCluster.builder(1, id -> failing).start();
                ClientPort port = ClientPort.open(cluster.leader(), "127.0.0.1:0");
                RaftClient client = RaftClient.connect("n1=127.0.0.1:" + port.port())) {
            assertThatThrownBy(() -> ServedCluster.text(client)).hasMessage("backlog");
            assertThatThrownBy(() -> ServedCluster.text(client)).hasMessage("begun");
        }
    }
}
