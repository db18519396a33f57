package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings of a node's builder, given by name, reach a standalone node and each group of a host. */
class NodeSettingsIT {
    private static final String MEMBER = "n1=memory:1";

    @Test
    void laterOfSetAndNodeWins() {
        assertThat(versionOf(standalone().set("applicationVersion", "1").node(node -> node.applicationVersion(2))))
                .isEqualTo(2);
        assertThat(versionOf(
                        standalone().node(node -> node.applicationVersion(2)).set("applicationVersion", "1")))
                .isOne();
    }

    private static RaftServerBuilder standalone() {
        return RaftServer.builder().inMemory().stateMachine(new Counter());
    }

    private static long versionOf(RaftServerBuilder builder) {
        assertThat(builder.spec().warnings()).isEmpty();
        try (RaftServer server = builder.start()) {
            return server.node().supportedLevels().application();
        }
    }

    @Test
    void groupHasTheSettingsOfItsServerUnlessItsSetupChangesThem(@TempDir Path directory) {
        RaftServerBuilder builder = RaftServer.builder()
                .id("n1")
                .members(MEMBER)
                .directory(directory)
                .transport(new MemoryNetwork().transport(NodeId.of("n1")))
                .groups(group -> {
                    group.stateMachine(new Counter());
                    if (group.id().equals(GroupId.of("own"))) {
                        group.applicationVersion(2);
                    }
                })
                .set("applicationVersion", "1");
        assertThat(builder.spec().warnings()).isEmpty();

        try (RaftServer server = builder.start()) {
            RaftNode plain =
                    server.host().group(GroupId.of("plain")).members(MEMBER).start();
            RaftNode own =
                    server.host().group(GroupId.of("own")).members(MEMBER).start();

            assertThat(plain.supportedLevels().application()).isOne();
            assertThat(own.supportedLevels().application()).isEqualTo(2);
        }
    }
}
