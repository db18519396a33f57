package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.Queries;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Leaders;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.server.Backups;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster that starts with a snapshot of another cluster. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class SnapshotImportIT {
    @TempDir
    Path directory;

    private final MemoryNetwork network = new MemoryNetwork();

    private Path snapshotOfAnotherCluster() throws IOException {
        KeyValueStore pairs = new KeyValueStore();
        pairs.apply(new StateMachine.ApplyContext(899, 3, 7), Commands.set("old", Bytes.utf8("kept")));
        Configuration configuration = Configuration.bootstrap(
                List.of(new Member(NodeId.of("7"), "127.0.0.1:1", new Incarnation(new UUID(1, 2)))));
        Path snapshots = directory.resolve("old");
        try (SnapshotStore store = FileSnapshotStore.open(snapshots);
                SnapshotStore.Writer writer =
                        store.begin(new SnapshotMetadata(new LogId(3, 900), 1, configuration, 7))) {
            pairs.capture().writeTo(writer.output());
            writer.commit();
        }
        return SnapshotArchive.newest(snapshots).orElseThrow();
    }

    @Test
    void serverContinuesAfterTheSnapshotAndOthersJoinIt() throws IOException {
        Path file = snapshotOfAnotherCluster();
        Path data = directory.resolve("new");
        Endpoint self = Endpoint.parse("1=127.0.0.1:6001");
        Snapshot seeded = Backups.restore(file, data, self, (done, total) -> {});

        assertThat(seeded.lastIncluded().term()).isEqualTo(3);
        assertThat(seeded.index()).isGreaterThan(1_000_000_000_900L);
        try (RaftNode first = node(data, RaftNode.builder().id(NodeId.of("1")).members("1=127.0.0.1:6001"))) {
            awaitLeader(first);
            assertThat(first.status().term()).isGreaterThan(3);
            Leaders.propose(() -> awaitLeader(first), Commands.set("new", Bytes.utf8("too")));
            assertThat(value(first, "old")).isEqualTo("kept");
            Endpoint second = Endpoint.parse("2=127.0.0.1:6002");
            try (RaftNode joined = node(
                    directory.resolve("joined"), RaftNode.builder().join(second, Endpoint.parse("1=127.0.0.1:6001")))) {
                Eventually.holds(
                        "the new node to apply entries after the snapshot",
                        () -> joined.status().lastApplied() > seeded.index());
                assertThat(value(joined, "old")).isEqualTo("kept");
            }
        }
        assertThatThrownBy(() -> Backups.restore(file, data, self, (done, total) -> {}))
                .hasMessageContaining("server's data");
    }

    private static RaftNode awaitLeader(RaftNode only) {
        Eventually.holds("the only node to lead", () -> only.status().isLeader());
        return only;
    }

    private RaftNode node(Path data, RaftNodeBuilder builder) {
        return builder.stateMachine(new KeyValueStore())
                .log(MapDbLogStore.open(data.resolve("log")))
                .snapshots(FileSnapshotStore.open(data.resolve("snapshots")))
                .transport(network.transport(data.endsWith("new") ? NodeId.of("1") : NodeId.of("2")))
                .build()
                .start();
    }

    private static String value(RaftNode node, String key) {
        return Queries.value(node.query(Queries.get(key), Consistency.LOCAL).join())
                .map(Bytes::toUtf8)
                .orElse("missing");
    }
}
