package io.raftkit.client.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class PeerPortsIT {
    @Test
    void requestsAreRelayedForOnlySoManyTokensAtATime() {
        Endpoint other = Endpoint.parse("n2=127.0.0.1:" + LoopbackPorts.next());
        try (PeerPorts ports = new PeerPorts(NodeId.of("n1"), null, false, () -> Map.of(other.id(), other))) {
            IntFunction<CompletableFuture<?>> relay =
                    number -> ports.apply("token " + number).relay(CompletableFuture::completedFuture);
            for (int number = 0; number < PeerPorts.MAX_TOKENS; number++) {
                assertThat(relay.apply(number)).isCompleted();
            }

            assertThatThrownBy(() -> relay.apply(-1).join()).hasMessageContaining("too many tokens");
            assertThat(relay.apply(0)).isCompleted();
        }
    }
}
