package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A node that has lost its disk is re-added, and crashes with a snapshot that is ahead of its log. The log has no
 * configuration yet and the snapshot names the former incarnation, just as with the snapshots of another cluster.
 */
class CrashWhileReaddedTest {
    private static final NodeId N3 = NodeId.of("n3");
    private static final String COMMAND = "x".repeat(200);
    private static final int COMMANDS = 20;

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, SnapshotStore> ofOthers =
            Map.of("n1", new MemorySnapshotStore(), "n2", new MemorySnapshotStore());
    private final LogStore log = new MemoryLogStore();
    private final SnapshotStore snapshots = listingOnlyTheLatest(new MemorySnapshotStore());

    /** The leader's snapshot has half of the commands, the follower's all. */
    @BeforeEach
    void readdANodeWhoseLogHangsAfterTheFirstSnapshot() {
        ofOthers.forEach(
                (id, store) -> cluster.start(id, builder -> configured(builder).snapshots(store)));
        cluster.start("n3", CrashWhileReaddedTest::configured);
        cluster.awaitLeaderOtherThan("n3");
        proposeHalfAndTakeSnapshot(cluster.leaderId());
        cluster.stop("n3");
        RaftNode wiped = startThird(hangingAfterReset(log));
        cluster.await(() -> cluster.events.contains(cluster.leaderId() + " saw that n3 lost its data"));
        proposeHalfAndTakeSnapshot(cluster.follower("n1", "n2"));

        NodeStatus before = cluster.leader().status();
        Member again = before.configuration()
                .member(N3)
                .orElseThrow()
                .with(cluster.newIncarnation("n3"))
                .with(Suffrage.LEARNER);
        cluster.get(cluster.leader()
                .administration()
                .changeMembership(before.configuration().with(again), before.configurationIndex()));
        cluster.await(() -> wiped.status().lastApplied() > before.snapshotIndex());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void itStartsFromASnapshotThatItTook() throws IOException {
        cluster.get(cluster.node("n3").snapshot());
        restartsAndBecomesAVoter();
    }

    @Test
    void itStartsFromASnapshotThatItReceived() throws IOException {
        SnapshotStore source = Objects.requireNonNull(ofOthers.get(cluster.follower("n1", "n2")));
        Snapshot later = source.latest().orElseThrow();
        try (InputStream state = source.open(later);
                SnapshotStore.Partial partial = snapshots.receive(later)) {
            partial.append(Bytes.wrap(state.readAllBytes()));
            partial.commit();
        }
        restartsAndBecomesAVoter();
    }

    private void restartsAndBecomesAVoter() throws IOException {
        cluster.stop("n3");
        assertThat(snapshots.latest().orElseThrow().index())
                .as("a snapshot from before n3 was re-added")
                .isLessThan(cluster.leader().status().configurationIndex());

        RaftNode restarted = startThird(log);

        cluster.await(() -> restarted.status().role() == ServerRole.FOLLOWER);
        assertThat(cluster.text(restarted.query(Bytes.EMPTY))).isEqualTo(COMMAND.repeat(COMMANDS));
    }

    private void proposeHalfAndTakeSnapshot(String at) {
        for (int i = 0; i < COMMANDS / 2; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8(COMMAND)));
        }
        cluster.pass(ELECTION_TIMEOUT);
        cluster.get(cluster.node(at).snapshot());
        cluster.pass(ELECTION_TIMEOUT);
    }

    private RaftNode startThird(LogStore withLog) {
        return cluster.start("n3", builder -> configured(builder).log(withLog).snapshots(snapshots));
    }

    /** A member that acknowledges nothing gets only a few entries. */
    private static RaftNodeBuilder configured(RaftNodeBuilder builder) {
        return builder.members("n1=memory:n1", "n2=memory:n2", "n3=memory:n3")
                .config(RaftConfig.builder()
                        .trailingEntries(0)
                        .trailingBytes(0)
                        .maxCommandBytes(256)
                        .maxBatchBytes(600)
                        .maxInFlightBytes(600)
                        .build());
    }

    private static LogStore hangingAfterReset(LogStore store) {
        AtomicBoolean hangs = new AtomicBoolean();
        return proxy(LogStore.class, (self, method, arguments) -> {
            if (hangs.get() && Set.of("write", "compact").contains(method.getName())) {
                return new CompletableFuture<Void>();
            }
            hangs.compareAndSet(false, method.getName().equals("reset"));
            return method.invoke(store, arguments);
        });
    }

    private static SnapshotStore listingOnlyTheLatest(SnapshotStore store) {
        return proxy(
                SnapshotStore.class,
                (self, method, arguments) -> method.getName().equals("list")
                        ? store.latest().stream().toList()
                        : method.invoke(store, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
