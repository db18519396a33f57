package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Administration;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster's id, which USING.md stores with an event cursor, tells a restored cluster from a restarted one. */
@Tag("full")
class EventCursorIT {
    private final String members = "n1=127.0.0.1:" + LoopbackPorts.next();
    private final String clients = "127.0.0.1:" + LoopbackPorts.next();

    @TempDir
    private Path directory;

    private RaftServerBuilder server(String data) {
        return RaftServer.builder()
                .id("n1")
                .members(members)
                .clients(clients)
                .directory(directory.resolve(data))
                .stateMachine(new Text());
    }

    private static ClusterId clusterOf(Administration administration) {
        return administration.status().join().configuration().clusterId();
    }

    /** Waits for the server, and checks that a client sees the same id as the node. */
    private ClusterId clusterOf(RaftServer server) {
        Eventually.holds("a ready node", () -> server.node().health().isReady());
        try (RaftClient client = RaftClient.connect("n1=" + clients)) {
            ClusterId remote = clusterOf(client.administration());
            assertThat(remote)
                    .isEqualTo(clusterOf(server.node().administration()))
                    .isNotEqualTo(ClusterId.NONE);
            return remote;
        }
    }

    @Test
    void onlyARestoreChangesTheId() throws IOException {
        Path backup = directory.resolve("backup.raft");
        ClusterId stored;
        try (RaftServer server = server("old").start()) {
            stored = clusterOf(server);
            server.node().propose(Bytes.utf8("a")).join();
            Backups.save(server.node().administration(), backup, (done, total) -> {});
        }
        try (RaftServer restarted = server("old").start()) {
            assertThat(clusterOf(restarted)).isEqualTo(stored);
        }

        server("new").restore(backup, (done, total) -> {});

        try (RaftServer restored = server("new").start()) {
            assertThat(clusterOf(restored)).isNotEqualTo(stored);
        }
    }
}
