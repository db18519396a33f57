package io.raftkit.examples.filelog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.Queries;
import io.raftkit.fixtures.Leaders;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with {@link FileLog}: one line differs from nodes with another log store. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class FileLogClusterIT {
    @TempDir
    Path parent;

    @Test
    void acknowledgedWritesSurviveARestartOfAllNodes() {
        try (TestCluster<KeyValueStore> cluster = TestCluster.builder(3, id -> new KeyValueStore())
                .log(id -> FileLog.open(directory(id))) // the line that differs
                .snapshots(id -> FileSnapshotStore.open(directory(id).resolve("snapshots")))
                .transport(id -> NettyTransport.create())
                .start()) {
            List<RaftNode> nodes = cluster.nodes();
            for (int i = 0; i < 50; i++) {
                Bytes command = Commands.set("key " + i, Bytes.utf8("value of key " + i));
                Leaders.ask(cluster::leader, leader -> nodes.get(0).propose(command));
            }

            nodes.forEach(node -> cluster.crash(node.id()));
            List<RaftNode> restarted =
                    nodes.stream().map(node -> cluster.restart(node.id())).toList();

            for (int i = 0; i < 50; i++) {
                Bytes query = Queries.get("key " + i);
                Bytes read =
                        Leaders.ask(cluster::leader, leader -> restarted.get(2).query(query));
                assertThat(Queries.value(read)).contains(Bytes.utf8("value of key " + i));
            }
        }
    }

    private Path directory(NodeId id) throws IOException {
        return Files.createDirectories(parent.resolve(id.toString()));
    }
}
