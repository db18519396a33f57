package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotPolicy;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When nodes take snapshots, in virtual time. */
class SnapshotTakingTest {
    /** What precedes the state in a snapshot, without sessions, versions and verdicts. */
    private static final int TABLE_BYTES = 117;

    private static final int EVERY = 20;
    private static final SnapshotPolicy NEVER = since -> false;

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, List<Long>> taken = new TreeMap<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(SnapshotPolicy policy, String... ids) {
        for (String id : ids) {
            taken.put(id, new ArrayList<>());
            cluster.start(
                    id,
                    builder -> builder.members(
                                    Stream.of(ids).map(VirtualCluster::endpoint).toList())
                            .config(RaftConfig.builder().trailingEntries(0).build())
                            .snapshotPolicy(policy)
                            .listener(new NodeListener() {
                                @Override
                                public void snapshotTaken(Snapshot snapshot) {
                                    taken.get(id).add(snapshot.index());
                                }
                            }));
        }
        cluster.await(
                () -> Stream.of(ids).anyMatch(id -> cluster.node(id).status().isLeader()));
    }

    private void propose(int times) {
        for (int i = 0; i < times; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8("x")));
        }
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    @Test
    void membersTakeSnapshotsAtDifferentIndexesAndRegularIntervals() {
        start(since -> since.entries() >= EVERY, "n1", "n2", "n3", "n4", "n5");
        propose(6 * EVERY);
        List<Long> all = new ArrayList<>();
        taken.values().forEach(indexes -> {
            assertThat(indexes).hasSizeBetween(4, 6);
            assertThat(indexes.get(0)).isLessThanOrEqualTo(2 * EVERY);
            for (int i = 1; i < indexes.size(); i++) {
                assertThat(indexes.get(i) - indexes.get(i - 1)).isEqualTo(EVERY);
            }
            all.addAll(indexes);
        });
        assertThat(new HashSet<>(all)).hasSameSizeAs(all);
    }

    @Test
    void entriesAppliedDuringASnapshotTriggerTheNextOne() {
        ManualLoop writer = new ManualLoop();
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members("n1=n1")
                        .snapshotPolicy(since -> since.entries() >= EVERY)
                        .loops(new ForwardingLoop(cluster.loop) {
                            @Override
                            public EventLoop open(String name) {
                                return name.endsWith("-snapshot") ? writer : this;
                            }
                        }));
        cluster.await(() -> node.status().isLeader());
        propose(3 * EVERY);

        for (int i = 0; i < 2; i++) {
            writer.runAll();
            cluster.pass(VirtualCluster.HEARTBEAT);
        }

        assertThat(node.status().snapshotIndex()).isEqualTo(node.status().lastApplied());
    }

    @Test
    void requestedSnapshotContainsAllAppliedEntries() {
        start(NEVER, "n1");
        RaftNode node = cluster.node("n1");
        propose(3);
        long applied = node.status().lastApplied();
        Snapshot first = cluster.get(node.snapshot());
        assertThat(first.index()).isEqualTo(applied);
        assertThat(first.sizeBytes()).isEqualTo(TABLE_BYTES + 3);
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThat(node.status().firstIndex()).isEqualTo(applied + 1);

        assertThat(cluster.get(node.snapshot())).as("no new entries").isEqualTo(first);
        propose(1);
        CompletableFuture<Snapshot> one = node.snapshot();
        CompletableFuture<Snapshot> another = node.snapshot();
        assertThat(cluster.get(one)).isEqualTo(cluster.get(another)).isNotEqualTo(first);
        assertThat(taken.get("n1")).containsExactly(applied, node.status().lastApplied());
    }

    @Test
    void requestFailsIfTheSnapshotCannotBeWrittenAndTheNodeContinues() {
        cluster.start("n1", builder -> builder.members("n1=memory:n1").snapshots(new FullStore()));
        cluster.await(() -> cluster.node("n1").status().isLeader());
        propose(1);
        CompletableFuture<Snapshot> answer = cluster.node("n1").snapshot();
        cluster.await(answer::isDone);
        assertThatThrownBy(answer::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(StorageException.class)
                .hasRootCauseMessage("no space left");
        propose(1);
        assertThat(cluster.node("n1").failure()).isEmpty();
    }

    /** Whether the first attempt succeeds or fails, the second request gets a snapshot that contains "later". */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requestDuringAnotherSnapshotContainsWhatWasAppliedBeforeIt(boolean firstFails) {
        AtomicLong laterIndex = new AtomicLong();
        AtomicReference<CompletableFuture<Snapshot>> second = new AtomicReference<>();
        SnapshotStore store = new FullStore() {
            @Override
            public Writer begin(SnapshotMetadata metadata) throws IOException {
                if (second.get() == null) {
                    RaftNode node = cluster.node("n1");
                    laterIndex.set(cluster.get(node.apply(Bytes.utf8("later"))).index());
                    second.set(node.snapshot());
                    cluster.pass(VirtualCluster.HEARTBEAT);
                    assertThat(second.get()).isNotDone();
                    if (firstFails) {
                        return super.begin(metadata);
                    }
                }
                return snapshots.begin(metadata);
            }
        };
        cluster.start("n1", builder -> builder.members("n1=memory:n1").snapshots(store));
        cluster.await(() -> cluster.node("n1").status().isLeader());
        propose(1);
        CompletableFuture<Snapshot> first = cluster.node("n1").snapshot();
        cluster.await(first::isDone);
        assertThat(first.isCompletedExceptionally()).isEqualTo(firstFails);
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        CompletableFuture<Snapshot> later = Objects.requireNonNull(second.get());
        assertThat(later)
                .as("the second request, after the first one has its answer")
                .isCompleted();
        assertThat(later.join().index())
                .as("last entry in the snapshot of the second request")
                .isEqualTo(laterIndex.get());
    }

    /** After each piece, the writer may pause to limit the rate. */
    @Test
    void aStateThatIsWrittenByteByByteReachesTheStoreInLargePieces() {
        int length = 100_000;
        AtomicInteger pieces = new AtomicInteger();
        SnapshotStore store = new FullStore() {
            @Override
            public Writer begin(SnapshotMetadata metadata) throws IOException {
                Writer writer = snapshots.begin(metadata);
                return new Writer() {
                    @Override
                    public OutputStream output() {
                        return new FilterOutputStream(writer.output()) {
                            @Override
                            public void write(byte[] source, int from, int count) throws IOException {
                                pieces.incrementAndGet();
                                out.write(source, from, count);
                            }
                        };
                    }

                    @Override
                    public Snapshot commit() throws IOException {
                        return writer.commit();
                    }

                    @Override
                    public void close() {
                        writer.close();
                    }
                };
            }
        };
        StateMachine zeros = new Echo() {
            @Override
            public Capture capture() {
                return target -> {
                    for (int i = 0; i < length; i++) {
                        target.write(0);
                    }
                };
            }
        };
        cluster.start(
                "n1",
                builder -> builder.members("n1=memory:n1").snapshots(store).stateMachine(zeros));
        cluster.await(() -> cluster.node("n1").status().isLeader());
        propose(1);
        assertThat(cluster.get(cluster.node("n1").snapshot()).sizeBytes()).isEqualTo(TABLE_BYTES + length);
        assertThat(pieces).hasValueLessThan(10);
    }

    private static class FullStore implements SnapshotStore {
        final SnapshotStore snapshots = new MemorySnapshotStore();

        @Override
        public Writer begin(SnapshotMetadata metadata) throws IOException {
            throw new IOException("no space left");
        }

        @Override
        public Optional<Snapshot> latest() throws IOException {
            return snapshots.latest();
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            return snapshots.open(snapshot);
        }

        @Override
        public void close() {
            snapshots.close();
        }
    }
}
