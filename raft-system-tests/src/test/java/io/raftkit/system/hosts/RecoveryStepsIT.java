package io.raftkit.system.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.cli.Main;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.DiskKeyValueStore;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.Queries;
import io.raftkit.examples.kv.RocksKeyValueStore;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One replica of two is recovered and the other is set aside, with real files in each kind of store. */
@Tag("full")
class RecoveryStepsIT {
    private static final GroupId A = GroupId.of("a");
    private static final MapDbOptions SMALL = MapDbOptions.defaults().withSegmentBytes(64 << 10);
    private static final List<Endpoint> MEMBERS = List.of(Endpoint.parse("n1=n1:7000"), Endpoint.parse("n2=n2:7000"));

    enum Kind {
        HEAP,
        MAPDB,
        ROCKSDB,
        OWN_STORES
    }

    @TempDir
    private Path root;

    private final MemoryNetwork network = new MemoryNetwork();

    @ParameterizedTest
    @EnumSource
    void bothKeepTheirWrites(Kind kind) throws Exception {
        ClusterId old;
        try (RaftHost survivor = start("n1", root.resolve("n1"), kind)) {
            try (RaftHost lost = start("n2", root.resolve("n2"), kind)) {
                Stream.of(survivor, lost)
                        .forEach(host -> host.group(A).members(MEMBERS).start());
                write(lost, "in the snapshot");
                assertThat(keys(survivor) + keys(lost)).isEqualTo(2);
                Stream.of(survivor, lost).forEach(host -> node(host).snapshot().join());
                write(lost, "in the log");
                old = node(lost).status().configuration().clusterId();
            }
            run(survivor, new Step.Recover(A, old, List.of(NodeId.of("n2"))));
            write(survivor, "after the recovery");
        }
        try (RaftHost survivor = start("n1", root.resolve("n1"), kind)) {
            assertThat(keys(survivor)).isEqualTo(3);
        }

        Path aside = setAside(old, kind);

        assertThat(Main.commandLine().execute("recover", "--data", aside.toString(), "--group", "a", "--yes"))
                .isZero();
        try (RaftHost apart = start("n2", aside, kind == Kind.OWN_STORES ? Kind.HEAP : kind)) {
            assertThat(keys(apart)).isEqualTo(2);
        }
    }

    /** First fails to write the copy, and then finds the files that crashes leave. */
    private Path setAside(ClusterId old, Kind kind) throws Exception {
        try (RaftHost returned = start("n2", root.resolve("n2"), kind)) {
            Path parent = Files.createFile(root.resolve("n2/set-aside"));
            assertThatThrownBy(() -> run(returned, new Step.SetAside(A, old))).hasMessageContaining("and keeps it");
            Files.delete(parent);
            String name = "a-"
                    + node(returned)
                            .status()
                            .configuration()
                            .member(returned.id())
                            .orElseThrow()
                            .incarnation();
            for (String left : List.of(name, name + ".new")) {
                Files.createFile(Files.createDirectories(parent.resolve(left)).resolve("log"));
            }
            run(returned, new Step.SetAside(A, old));
            run(returned, new Step.SetAside(A, old));
            assertThat(returned.stored()).isEmpty();
            try (Stream<Path> files = Files.walk(parent)) {
                assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                        .isLessThan(1 << 20);
            }
            return parent.resolve(name);
        }
    }

    private RaftHost start(String id, Path directory, Kind kind) {
        return RaftHost.builder()
                .id(NodeId.of(id))
                .address(id + ":7000")
                .directory(directory)
                .log(MapDbSharedLog.open(directory.resolve("log"), SMALL))
                .transport(network.transport(NodeId.of(id)))
                .config(RaftConfig.DEFAULTS.toBuilder().trailingEntries(0).build())
                .groups(group -> {
                    switch (kind) {
                        case HEAP -> group.stateMachine(new KeyValueStore());
                        case MAPDB -> group.stateMachine(DiskKeyValueStore::new);
                        case ROCKSDB -> group.stateMachine(RocksKeyValueStore::new);
                        case OWN_STORES ->
                            group.stateMachine(new KeyValueStore())
                                    .log(MapDbLogStore.open(root.resolve(id + "-log"), SMALL))
                                    .snapshots(FileSnapshotStore.open(root.resolve(id + "-snapshots")));
                    }
                })
                .start();
    }

    private static void run(RaftHost host, Step step) throws Exception {
        LocalHost.of(host).run(step).get(1, TimeUnit.MINUTES);
    }

    private static RaftNode node(RaftHost host) {
        return host.node(A).orElseThrow();
    }

    private static void write(RaftHost host, String key) {
        Session.open(node(host))
                .join()
                .propose(Commands.set(key, Bytes.utf8("v")))
                .join();
    }

    private static long keys(RaftHost host) {
        Eventually.holds("a leader", () -> node(host).health().isReady());
        return Queries.size(node(host).query(Queries.size()).join());
    }
}
