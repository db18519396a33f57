package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lone nodes with small segments, whose log ends at a snapshot, so that a start needs both. */
final class Nodes {
    /** Only a name: the transport is in memory. */
    static final String SELF = "n1=127.0.0.1:1";

    static final List<Endpoint> THREE = Stream.of(SELF, "n2=127.0.0.1:2", "n3=127.0.0.1:3")
            .map(Endpoint::parse)
            .toList();

    private static final NodeId ID = NodeId.of("n1");

    private Nodes() {}

    static RaftNode start(Path directory, StateMachine machine) {
        return start(directory, machine, SnapshotCompression.NONE);
    }

    static RaftNode start(Path directory, StateMachine machine, SnapshotCompression compression) {
        return ready(RaftNode.builder()
                .id(ID)
                .members(SELF)
                .stateMachine(machine)
                .log(MapDbLogStore.open(
                        directory.resolve("log"), MapDbOptions.defaults().withSegmentBytes(16 * 1024)))
                .snapshots(FileSnapshotStore.open(directory.resolve("snapshots"), 1, compression))
                .transport(new MemoryNetwork().transport(ID))
                .config(RaftConfig.builder().trailingEntries(0).trailingBytes(0).build())
                .build()
                .start());
    }

    static RaftServerBuilder server(Path directory) {
        return RaftServer.builder()
                .id("n1")
                .members(SELF)
                .directory(directory)
                .transport(new MemoryNetwork().transport(ID))
                .set("segmentBytes", "16KiB")
                .set("trailingEntries", "0")
                .set("trailingBytes", "0")
                .set("keep", "1");
    }

    /** Waits until the node leads and has applied its log. */
    static RaftNode ready(RaftNode node) {
        Eventually.holds("a leader", () -> {
            assertThat(node.failure()).isEmpty();
            NodeStatus status = node.status();
            return status.isLeader() && status.lastApplied() == status.lastIndex();
        });
        return node;
    }

    /** Builders for {@link #THREE} on one network, for the formats that one member cannot write. */
    static List<RaftServerBuilder> three(Path directory, Function<Path, RaftServerBuilder> server) {
        MemoryNetwork network = new MemoryNetwork();
        String[] members = THREE.stream().map(Endpoint::toString).toArray(String[]::new);
        return THREE.stream()
                .map(Endpoint::id)
                .map(id -> server.apply(directory.resolve(id.value()))
                        .id(id.value())
                        .members(members)
                        .transport(network.transport(id)))
                .toList();
    }

    /** Waits until the node, which need not lead, reports that it is ready. */
    static RaftNode serving(RaftNode node) {
        Eventually.holds(
                "a ready node",
                () -> node.failure().isPresent() || node.health().isReady());
        assertThat(node.failure()).isEmpty();
        return node;
    }

    /** Waits until this version of the application is active, at a feature level with declarations. */
    static void awaitVersion(RaftNode node, int version) {
        Eventually.holds(
                "version " + version,
                () -> node.status().configuration().levels().covers(new Levels(Levels.SHAPES, version)));
        ready(node);
    }

    static void assertRefused(RaftServerBuilder builder, String reason) {
        assertThatThrownBy(() -> {
                    try (RaftServer server = builder.start()) {
                        serving(server.node());
                    }
                })
                .hasMessageContaining(reason);
    }

    /** The files below a directory whose paths match, in order. */
    static List<Path> files(Path directory, String glob) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(directory.getFileSystem().getPathMatcher("glob:" + glob)::matches)
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
        }
    }

    static void copy(Path source, Path target, String glob) throws IOException {
        for (Path file : files(source, glob)) {
            Path copy = target.resolve(source.relativize(file).toString());
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
    }
}
