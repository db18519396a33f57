package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.client.ClientPort;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.error.TransportException;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes that {@link Coordination#start}. */
class StartIT {
    private final MemoryNetwork network = new MemoryNetwork();
    private final List<Coordination> all = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        all.forEach(Coordination::close);
    }

    private static boolean hasSessions(Coordination coordination) {
        return ((RaftNode) coordination.access())
                        .status()
                        .configuration()
                        .levels()
                        .features()
                >= Levels.SESSIONS;
    }

    @Test
    void aClientPortWithTokensIsRefusedBecauseItsClientsCouldJoin() {
        all.add(Coordination.start(directory, NettyTransport.create(), "n1", "n1=127.0.0.1:" + LoopbackPorts.next()));
        RaftNode node = all.get(0).server().node();
        ClientPortOptions tokens = ClientPortOptions.DEFAULTS.tokens("the-token-to-read", "the-token-to-write");

        assertThatThrownBy(() -> ClientPort.open(node, "127.0.0.1:" + LoopbackPorts.next(), tokens)
                        .close())
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("a client could join as a member");
    }

    /** The first session of a cluster needs all members, so it is opened while they all run. */
    @Test
    void twoAreEnoughForTheFirstLockAfterTheFirstElection() throws Exception {
        for (String id : List.of("n1", "n2", "n3")) {
            all.add(Coordination.start(
                    directory.resolve(id),
                    network.transport(NodeId.of(id)),
                    id,
                    "n1=memory:1",
                    "n2=memory:2",
                    "n3=memory:3"));
        }
        Eventually.holds(
                "all use sessions", Duration.ofMinutes(1), () -> all.stream().allMatch(StartIT::hasSessions));
        all.remove(0).close();
        try (Held held = all.get(0).lock("a").acquire(Duration.ofMinutes(1))) {
            assertThat(held.token()).isPositive();
        }
    }
}
