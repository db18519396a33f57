package io.raftkit.examples.dagger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.NodeOptions;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.ServerRole;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 5, unit = TimeUnit.MINUTES)
class KeyValueAppIT {
    @TempDir
    Path data;

    @Test
    void nodeWiredByDaggerLeadsAClusterOfOne() throws Exception {
        int port = LoopbackPorts.next();
        KeyValueApp app = KeyValueApp.create(NodeOptions.of("n1", "n1=127.0.0.1:" + port), data);

        try (RaftNode node = app.node().start()) {
            Eventually.holds("the only node to lead", () -> node.status().role() == ServerRole.LEADER);
            assertThat(app.node()).as("one node for each component").isSameAs(node);
        }
    }
}
