package io.raftkit.examples.filelog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.examples.Eventually;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.Queries;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with {@link FileLog}: one line differs from nodes with another log store. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class FileLogClusterIT {
    @TempDir
    Path parent;

    private final List<RaftNode> nodes = new ArrayList<>();

    @Test
    void acknowledgedWritesSurviveARestartOfAllNodes() throws Exception {
        List<Integer> ports = LoopbackPorts.next(3);
        List<Endpoint> members = IntStream.range(0, 3)
                .mapToObj(i -> Endpoint.parse("n" + (i + 1) + "=127.0.0.1:" + ports.get(i)))
                .toList();
        startAll(members);
        for (int i = 0; i < 50; i++) {
            String key = "key " + i;
            Eventually.succeeds(
                    "a write of " + key, () -> nodes.get(0).propose(Commands.set(key, Bytes.utf8("value of " + key))));
        }
        closeAll();
        startAll(members);
        Bytes read = Eventually.succeeds("a read", () -> nodes.get(2).query(Queries.get("key 42")));
        assertThat(Queries.value(read)).contains(Bytes.utf8("value of key 42"));
    }

    private void startAll(List<Endpoint> members) throws IOException {
        for (Endpoint member : members) {
            nodes.add(start(member, members));
        }
    }

    private RaftNode start(Endpoint self, List<Endpoint> members) throws IOException {
        Path directory = Files.createDirectories(parent.resolve(self.id().toString()));
        return RaftNode.builder()
                .id(self.id())
                .members(members)
                .stateMachine(new KeyValueStore())
                .log(FileLog.open(directory)) // the line that differs
                .snapshots(FileSnapshotStore.open(directory.resolve("snapshots")))
                .transport(NettyTransport.create())
                .build()
                .start();
    }

    @AfterEach
    void closeAll() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }
}
