package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After an interrupted restore, the state is neither queried nor changed until a snapshot is restored completely. */
class HalfRestoredTest {
    private static final int SIZE = 1000;

    private final VirtualCluster cluster = new VirtualCluster();
    private final InterruptedText machine = new InterruptedText();
    private final List<Snapshot> installed = new ArrayList<>();

    /** A text that survives a restart of the node. Can call {@code atHalf} once within a restore. */
    private final Map<String, MemorySnapshotStore> stores = new HashMap<>();

    private static final class InterruptedText extends Text {
        private Runnable atHalf = () -> {};

        @Override
        public void restore(InputStream source) throws IOException {
            replace(Bytes.wrap(source.readNBytes(SIZE / 2)).toUtf8());
            Runnable once = atHalf;
            atHalf = () -> {};
            once.run();
            replace(text() + Bytes.wrap(source.readAllBytes()).toUtf8());
        }
    }

    @BeforeEach
    void stopTheThirdNodeWhileTheOthersApplyEntries() {
        Stream.of("n1", "n2")
                .forEach(id -> cluster.start(
                        id,
                        node -> configured(node)
                                .snapshots(stores.computeIfAbsent(id, _ -> new MemorySnapshotStore()))));
        startThird(new MemorySnapshotStore());
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        propose("x".repeat(SIZE));
    }

    private static RaftNodeBuilder configured(RaftNodeBuilder builder) {
        return builder.config(RaftConfig.builder().trailingEntries(0).build())
                .members(Stream.of("n1", "n2", "n3")
                        .map(VirtualCluster::endpoint)
                        .toList());
    }

    private void startThird(SnapshotStore store) {
        cluster.start(
                "n3",
                builder -> configured(builder)
                        .snapshots(store)
                        .stateMachine(machine)
                        .listener(new NodeListener() {
                            @Override
                            public void snapshotInstalled(Snapshot snapshot) {
                                installed.add(snapshot);
                            }
                        }));
    }

    private void propose(String text) {
        cluster.get(cluster.leader().propose(Bytes.utf8(text)));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    private void assertThirdHasTheSameState() {
        propose("z");
        cluster.await(() -> cluster.node("n3").status().lastApplied()
                == cluster.leader().status().lastApplied());
        assertThat(machine.text()).isEqualTo(cluster.text(cluster.leader().query(Bytes.EMPTY)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void restartAfterAnExceptionInRestoreRestoresAgain() {
        Snapshot taken = cluster.get(cluster.leader().snapshot());
        MemorySnapshotStore disk = new MemorySnapshotStore();
        machine.atHalf = () -> {
            throw new IllegalStateException("restore interrupted");
        };
        startThird(disk);
        cluster.await(() -> cluster.node("n3").failure().isPresent());
        assertThat(cluster.node("n3").failure().orElseThrow()).hasMessageContaining("restore interrupted");
        assertThat(machine.text()).hasSize(SIZE / 2);
        assertThat(installed).isEmpty();
        cluster.stop("n3");

        startThird(disk);
        assertThirdHasTheSameState();
        assertThat(installed).containsExactly(taken);
    }

    @Test
    void nodeStopsIfTheSnapshotIsUnreadableAndRestoresAgainAfterARestart() {
        Snapshot taken = cluster.get(cluster.leader().snapshot());
        MemorySnapshotStore disk = new MemorySnapshotStore();
        startThird(new UnreadableOnce(disk, () -> {}));
        cluster.await(() -> cluster.node("n3").failure().isPresent());
        assertThat(cluster.node("n3").failure().orElseThrow())
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("unreadable") // the log shows only this message
                .hasRootCauseMessage("unreadable");
        cluster.stop("n3");

        startThird(disk);
        assertThirdHasTheSameState();
        assertThat(installed).containsExactly(taken);
    }

    @Test
    void newerSnapshotReplacesAnUnreadableOneAndReadsWaitForIt() {
        cluster.get(cluster.leader().snapshot());
        propose("y");
        Snapshot next = cluster.get(cluster.node(cluster.follower("n1", "n2")).snapshot());
        MemorySnapshotStore disk = new MemorySnapshotStore();
        List<CompletableFuture<Bytes>> reads = new ArrayList<>();
        machine.atHalf = () -> reads.add(cluster.node("n3").query(Bytes.EMPTY, Consistency.LOCAL));
        startThird(new UnreadableOnce(disk, () -> write(next, disk)));
        cluster.await(() -> !reads.isEmpty());
        assertThirdHasTheSameState();
        assertThat(installed).containsExactly(next);
        assertThat(cluster.text(reads.get(0))).startsWith("x".repeat(SIZE) + "y");
    }

    /** Otherwise the state would be ahead of the commit index. */
    @Test
    void newerSnapshotIsRestoredOnlyWhenItIsKnownToBeCommitted() {
        Snapshot announced = cluster.get(cluster.leader().snapshot());
        propose("y");
        Snapshot next = cluster.get(cluster.node(cluster.follower("n1", "n2")).snapshot());
        MemorySnapshotStore disk = new MemorySnapshotStore();
        startThird(new UnreadableOnce(disk, () -> {
            write(next, disk);
            cluster.cut("n3", VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        }));
        cluster.await(() -> !machine.text().isEmpty());
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        assertThat(cluster.node("n3").status().commitIndex()).isEqualTo(announced.index());
        assertThat(installed).isEmpty();

        assertThirdHasTheSameState();
        assertThat(installed).containsExactly(next);
    }

    private void write(Snapshot snapshot, SnapshotStore target) {
        try (SnapshotStore.Writer writer = target.begin(snapshot.metadata())) {
            Objects.requireNonNull(stores.get(cluster.follower("n1", "n2")))
                    .open(snapshot)
                    .transferTo(writer.output());
            assertThat(writer.commit()).isEqualTo(snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A store whose first stream fails in the middle. */
    private static final class UnreadableOnce implements SnapshotStore {
        private final SnapshotStore disk;
        private @Nullable Runnable onFirst;

        UnreadableOnce(SnapshotStore disk, Runnable onFirst) {
            this.disk = disk;
            this.onFirst = onFirst;
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            InputStream whole = disk.open(snapshot);
            Runnable once = onFirst;
            if (once == null) {
                return whole;
            }
            onFirst = null;
            once.run();
            InputStream half = Bytes.wrap(whole.readNBytes(SIZE * 3 / 4)).asInputStream();
            return new SequenceInputStream(half, new InputStream() {
                @Override
                public int read() throws IOException {
                    throw new IOException("unreadable");
                }

                @Override
                public int read(byte[] target, int from, int length) throws IOException {
                    throw new IOException("unreadable");
                }
            });
        }

        @Override
        public Writer begin(SnapshotMetadata metadata) throws IOException {
            return disk.begin(metadata);
        }

        @Override
        public Partial receive(Snapshot announced) throws IOException {
            return disk.receive(announced);
        }

        @Override
        public Optional<Snapshot> latest() throws IOException {
            return disk.latest();
        }

        @Override
        public void close() {
            disk.close();
        }
    }
}
