package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.Serializer;

/** A state on disk shares its disk with the log and the snapshots. In virtual time. */
class StateSpaceTest {
    private static final NodeId ID = NodeId.of("n1");
    private static final int KIB = 1 << 10;
    private static final int VALUE_BYTES = 20 * KIB;
    private static final int TRAILING_ENTRIES = 10;
    private static final Duration TWO_COMMITS = Duration.ofSeconds(11);

    private final CrashFileSystem disk = CrashFileSystem.create();
    private final Path directory = disk.directory("node");
    private final VirtualLoop loop = new VirtualLoop();
    private final List<RaftNode> started = new ArrayList<>();
    private final MemorySnapshotStore snapshots = MemorySnapshotStore.treatedAsDurable();
    private Values values = new Values(directory);

    /** A command is stored under its first number. */
    private static final class Values extends MapDbStateMachine {
        Values(Path directory) {
            super(MapDbState.open(directory.resolve("state")));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            state().map("map", Serializer.LONG, Serializer.BYTE_ARRAY).put(command.longAt(0), command.toByteArray());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }
    }

    private RaftNode start(UnaryOperator<RaftNodeBuilder> more) {
        MapDbOptions options = MapDbOptions.defaults()
                .withSegmentBytes(256 * KIB)
                .withVolumes(new PathVolumes(directory.resolve("log"), new AtomicInteger()));
        RaftNode node = more.apply(RaftNode.builder())
                .id(ID)
                .members(List.of(new Endpoint(ID, "memory:n1")))
                .transport(new MemoryNetwork(loop).transport(ID))
                .loops(loop)
                .config(RaftConfig.builder()
                        .trailingBytes(TRAILING_ENTRIES * VALUE_BYTES)
                        .build())
                .log(MapDbLogStore.open(directory.resolve("log"), options))
                .snapshots(snapshots)
                .stateMachine(values)
                .build()
                .start();
        started.add(node);
        loop.runFor(TWO_COMMITS.toNanos());
        return node;
    }

    @AfterEach
    void stop() {
        started.forEach(RaftNode::close);
        started.clear();
        values.close();
    }

    private <T> T get(CompletableFuture<T> answer) {
        loop.await(answer, TWO_COMMITS);
        assertThat(answer).isDone();
        return answer.join();
    }

    private void put(RaftNode node, int count, int keys) {
        for (int i = 0; i < count; i++) {
            byte[] command = new byte[VALUE_BYTES];
            Arrays.fill(command, (byte) node.status().lastIndex());
            get(node.propose(
                    Bytes.wrap(ByteBuffer.wrap(command).putLong(i % keys).array())));
        }
    }

    private long entriesAfterCommit(RaftNode node) {
        loop.runFor(TWO_COMMITS.toNanos());
        assertThat(node.status().snapshotIndex()).isEqualTo(node.status().lastIndex());
        return node.status().lastIndex() - node.status().firstIndex() + 1;
    }

    private RaftNode startWithLargeState() {
        RaftNode node = start(builder -> builder);
        for (int i = 0; i < 2; i++) {
            put(node, 100, 100);
            loop.runFor(TWO_COMMITS.toNanos());
        }
        disk.limit(disk.used() + values.sizeBytes() * 3 / 2); // too little for the log to keep spare files
        put(node, 1, 1);
        assertThat(entriesAfterCommit(node)).isGreaterThan(90);
        return node;
    }

    @Test
    void restartsNeitherLengthenNorShortenTheLog() {
        for (int run = 0; run < 10; run++) {
            RaftNode node = start(builder -> builder);
            put(node, 4, 1);
            assertThat(entriesAfterCommit(node)).isBetween(run < 2 ? 0L : TRAILING_ENTRIES - 1L, TRAILING_ENTRIES + 5L);
            stop();
            values = new Values(directory);
        }
    }

    @Test
    void theLogLeavesRoomForASnapshot() {
        RaftNode node = startWithLargeState();
        disk.limit(disk.used() + values.sizeBytes() / 2);
        put(node, 1, 1);

        assertThat(entriesAfterCommit(node)).isBetween(30L, 70L);
    }

    @Test
    void aCommitWithoutSpaceGetsThatOfTheLog() {
        RaftNode node = startWithLargeState();
        put(node, 60, 60);
        disk.limit(disk.used() + 100 * KIB);

        assertThat(entriesAfterCommit(node))
                .as("the last commands, and their claim")
                .isLessThanOrEqualTo(60 + 1);
    }

    @Test
    void aRequestedSnapshotStaysAlsoAfterARestart() {
        Snapshot requested = get(start(builder -> builder).snapshot());
        for (int run = 0; run < 2; run++) {
            loop.runFor(TWO_COMMITS.toNanos());
            put(started.get(0), 2 * TRAILING_ENTRIES, 1);
            assertThat(entriesAfterCommit(started.get(0))).isLessThan(2 * TRAILING_ENTRIES);
            assertThat(snapshots.list()).containsExactly(requested);
            stop();
            values = new Values(directory);
            start(builder -> builder);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSnapshotOfABackupGoesWithTheLogAfterItUnlessThereIsAPolicy(boolean hasPolicy) throws IOException {
        RaftNode node = start(builder -> hasPolicy ? builder.snapshotPolicy(since -> false) : builder);
        put(node, 2 * TRAILING_ENTRIES, 1);
        get(node.administration().backup()).close();
        loop.runFor(TWO_COMMITS.toNanos());
        put(node, 1, 1);
        loop.runFor(TWO_COMMITS.toNanos());
        assertThat(snapshots.list()).hasSize(1);

        put(node, TRAILING_ENTRIES, 1);
        loop.runFor(TWO_COMMITS.toNanos());

        assertThat(snapshots.list()).hasSize(hasPolicy ? 1 : 0);
    }
}
