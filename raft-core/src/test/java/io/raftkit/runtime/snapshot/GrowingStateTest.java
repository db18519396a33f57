package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The default schedule of snapshots, in whole nodes in virtual time. The state grows by a byte with each command. */
@Tag("full")
class GrowingStateTest {
    private static final int FLOOR = 20;
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final RaftConfig CONFIG = RaftConfig.builder()
            .snapshotEntries(FLOOR)
            .snapshotGrowth(4)
            .trailingEntries(0)
            .compareReplicas(false) // so that all entries have one size
            .build();

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, Server> servers = new HashMap<>();

    private final class Server implements NodeListener {
        final String id;
        final MemoryLogStore log = new MemoryLogStore();
        final SnapshotStore snapshots = MemorySnapshotStore.treatedAsDurable();
        final List<Snapshot> taken = new ArrayList<>();
        final List<Snapshot> installed = new ArrayList<>();
        DiskListener disk = DiskListener.NONE;

        Server(String id) {
            this.id = id;
        }

        void start() {
            cluster.start(
                    id,
                    builder -> builder.members(
                                    IDS.stream().map(VirtualCluster::endpoint).toList())
                            .config(CONFIG)
                            .log(durableLog())
                            .snapshots(snapshots)
                            .listener(this));
            disk.usable(Long.MAX_VALUE);
        }

        private LogStore durableLog() {
            return (LogStore) Proxy.newProxyInstance(
                    LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("recover")) {
                            disk = ((LogStore.Context) arguments[0]).listener();
                        }
                        return method.getName().equals("isDurable") ? true : method.invoke(log, arguments);
                    });
        }

        @Override
        public void snapshotTaken(Snapshot snapshot) {
            taken.add(snapshot);
        }

        @Override
        public void snapshotInstalled(Snapshot snapshot) {
            installed.add(snapshot);
        }
    }

    @BeforeEach
    void start() {
        IDS.forEach(id -> servers.computeIfAbsent(id, Server::new).start());
        cluster.awaitLeaderOtherThan("n1");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void intervalsGrowWithTheStateAndMembersTakeTurns() {
        propose(2000);

        servers.values().forEach(server -> {
            List<Snapshot> taken = server.taken;
            assertThat(taken).hasSizeBetween(10, 40); // not 2000 / FLOOR
            for (int i = 1; i < taken.size(); i++) {
                assertProportional(taken.get(i - 1), taken.get(i));
            }
        });
        assertMembersTookTurns();
    }

    @Test
    void restartedMemberGoesOnFromItsOwnSnapshot() {
        propose(1000);
        Server server = server("n1");
        Snapshot before = server.taken.get(server.taken.size() - 1);
        server.taken.clear();

        cluster.stop("n1");
        server.start();
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        propose(500);

        assertThat(server.installed).containsExactly(before);
        assertProportional(before, server.taken.get(0));
        assertMembersTookTurns();
    }

    @Test
    void receiverOfASnapshotGoesOnFromItButNotInStepWithItsSource() {
        cluster.stop("n1");
        propose(1000);
        Server server = server("n1");

        server.start();
        cluster.await(() -> !server.installed.isEmpty());
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(10));
        propose(500);

        assertThat(server.installed).hasSize(1);
        assertProportional(server.installed.get(0), server.taken.get(0));
        assertMembersTookTurns();
    }

    @Test
    void memberWithLittleFreeSpaceTakesSnapshotsAtTheFloor() {
        propose(1000);
        servers.values().forEach(server -> server.taken.clear());

        server("n1").disk.usable(100 << 20);
        propose(15 * FLOOR);

        assertThat(server("n1").taken).hasSizeBetween(10, 15);
        assertThat(server("n2").taken).hasSizeLessThanOrEqualTo(3);
    }

    private Server server(String id) {
        return Objects.requireNonNull(servers.get(id));
    }

    private void propose(int times) {
        for (int i = 0; i < times; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8("x")));
            cluster.pass(VirtualCluster.HEARTBEAT); // followers apply each entry by itself
        }
    }

    private void assertProportional(Snapshot earlier, Snapshot later) {
        long last = cluster.leader().status().lastApplied();
        int entryBytes =
                server(cluster.leaderId()).log.read(last - 1, last, 1).get(0).sizeBytes();
        long due = Math.max(FLOOR, 4 * earlier.sizeBytes() / entryBytes);
        assertThat(later.index() - earlier.index()).isBetween(due, (due + 1) * 3 / 2);
    }

    private void assertMembersTookTurns() {
        assertThat(servers.values().stream()
                        .flatMap(server -> server.taken.stream())
                        .map(Snapshot::index))
                .doesNotHaveDuplicates();
    }
}
