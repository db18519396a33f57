package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.damage.SnapshotRoom;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A state that is large for its disk, its link or its log, in virtual time. The third node starts late. */
class LargeStateTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final int SIZE = 10_000;

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, Log> logs = new HashMap<>();
    private final Map<String, SnapshotStore> stores = new HashMap<>();
    private final Map<String, LongText> texts = new HashMap<>();
    private RaftConfig config = RaftConfig.DEFAULTS;
    private OptionalLong usableBytes = OptionalLong.of(10L << 30);
    private boolean isOnDisk;
    private boolean isLogDurable;
    private long spareBytes = 10L << 30;
    private long commandNanos;
    private long callbackNanos;

    private final class Log extends OverridableLog {
        CompletableFuture<Void> sync = CompletableFuture.completedFuture(null);

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return super.write(write).runAfterBoth(sync, () -> {});
        }

        @Override
        public RecoveredLog recover(Context context) {
            usableBytes.ifPresent(context.listener()::usable);
            return super.recover(context);
        }

        @Override
        public boolean isDurable() {
            return isLogDurable;
        }
    }

    /** Does not copy its text for an empty command. */
    private final class LongText extends Text {
        private long spentNanos;

        /** The loops of a node, on whose apply loop each command takes {@link #commandNanos}. */
        ForwardingLoop loops() {
            EventLoop apply = new ForwardingLoop(cluster.loop) {
                @Override
                public long nanoTime() {
                    return super.nanoTime() + spentNanos;
                }
            };
            return new ForwardingLoop(cluster.loop) {
                @Override
                public EventLoop open(String name) {
                    return name.endsWith("-apply") ? apply : cluster.loop;
                }
            };
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            spentNanos += commandNanos;
            return command.isEmpty() ? command : super.apply(context, command);
        }
    }

    private final class Volume implements Verifier, SnapshotRoom.Source {
        @Override
        public Pass begin() {
            return () -> -1;
        }

        @Override
        public Optional<SnapshotRoom> room() {
            return Optional.of(new SnapshotRoom(Path.of("volume"), SIZE, SIZE + spareBytes));
        }
    }

    private RaftNode start(String id) {
        SnapshotStore memory = stores.computeIfAbsent(
                id, any -> isLogDurable ? MemorySnapshotStore.treatedAsDurable() : new MemorySnapshotStore());
        SnapshotStore snapshots = (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SnapshotStore.class, Verifiable.class},
                (proxy, method, arguments) ->
                        method.getName().equals("verifier") ? new Volume() : method.invoke(memory, arguments));
        LongText text = new LongText();
        texts.put(id, text);
        return cluster.start(
                id,
                builder -> builder.members(
                                IDS.stream().map(VirtualCluster::endpoint).toList())
                        .stateMachine(isOnDisk ? new TextOnDisk(new TextOnDisk.Disk()) : text)
                        .loops(commandNanos == 0 ? cluster.loop : text.loops())
                        .config(config)
                        .log(logs.computeIfAbsent(id, any -> new Log()))
                        .snapshots(snapshots));
    }

    /** A transfer takes ten seconds. */
    private static RaftConfig.Builder slowLink() {
        return RaftConfig.builder()
                .snapshotChunkBytes(100)
                .snapshotWindowBytes(200)
                .snapshotSendBytesPerSecond(SIZE / 10)
                .trailingBytes(0);
    }

    private Snapshot begin(RaftConfig.Builder settings, int stateBytes) {
        config = settings.build();
        IDS.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        propose(stateBytes, 1);
        propose(0, 1);
        return snapshot();
    }

    private void propose(int bytes, int times) {
        RaftNode leader = cluster.leader();
        LongText text = Objects.requireNonNull(texts.get(cluster.leaderId()));
        IntStream.range(0, times)
                .mapToObj(i ->
                        leader.propose(Bytes.utf8("x".repeat(bytes))).thenRun(() -> text.spentNanos += callbackNanos))
                .toList()
                .forEach(cluster::get);
        cluster.pass(VirtualCluster.HEARTBEAT);
    }

    private Snapshot snapshot() {
        Snapshot taken = cluster.get(cluster.leader().snapshot());
        cluster.pass(VirtualCluster.HEARTBEAT);
        return taken;
    }

    private void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }

    private static List<String> risks(RaftNode node) {
        return node.risks().stream()
                .filter(risk -> risk.kind() == Risk.Kind.OTHER)
                .map(Risk::description)
                .toList();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case            |  state | free MiB | trailingEntries | kept
            large state       | 900000 |     1000 |           10000 | true
            small state       |   1000 |     1000 |           10000 | false
            small disk        | 900000 |      100 |           10000 | false
            log in memory     | 900000 |          |           10000 | false
            limit of the user | 900000 |     1000 |            9999 | false
            """)
    void missedEntriesAreKeptIfTheyAreSmallerThanTheState(
            String name, int state, Long free, int limit, boolean isKept) {
        usableBytes = free == null ? OptionalLong.empty() : OptionalLong.of(free << 20);
        long before = begin(RaftConfig.builder().trailingEntries(limit).trailingBytes(1 << 20), state)
                .index();
        propose(0, 11_000);
        long last = snapshot().index();
        assertThat(Math.max(before, cluster.leader().status().firstIndex() - 1))
                .isEqualTo(isKept ? before : last - limit);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slowCommandsMakeASnapshotDueButSlowCallbacksDoNot(boolean areCallbacksSlow) {
        isLogDurable = true;
        commandNanos = 1;
        long before = begin(RaftConfig.builder(), SIZE).index();
        commandNanos = areCallbacksSlow ? 1 : 3_000_000;
        callbackNanos = areCallbacksSlow ? 3_000_000 : 0;

        for (int done = 0; done < 12_000; done += 500) {
            propose(0, 500);
        }

        assertThat(cluster.leader().status().snapshotIndex() == before).isEqualTo(areCallbacksSlow);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transferLogBytesCountFromTheStartOfATransferIfTheDiskHasRoom(boolean hasRoom) {
        usableBytes = OptionalLong.of(hasRoom ? 1L << 30 : 1L << 20);
        Snapshot sent = begin(slowLink().snapshotLogBytes(4 * SIZE).transferLogBytes(6 * SIZE), SIZE);
        pass(10);
        propose(3 * SIZE, 1);
        start("n3");
        pass(2);
        propose(5 * SIZE, 1);
        assertThat(cluster.leader().status().snapshotIndex() == sent.index()).isEqualTo(hasRoom);
        propose(2 * SIZE, 1);
        assertThat(cluster.leader().status().snapshotIndex()).isGreaterThan(sent.index());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransferDoesNotLetTheLogTakeTheRoomOfTheNextSnapshot(boolean isOneDisk) {
        usableBytes = OptionalLong.of(isOneDisk ? SIZE : 1L << 30);
        spareBytes = SIZE / 3;
        Snapshot sent = begin(slowLink(), SIZE);
        start("n3");
        pass(7);
        propose(SIZE / 2, 1);
        assertThat(cluster.leader().status().snapshotIndex() > sent.index()).isEqualTo(isOneDisk);
    }

    private RaftNode restartTransferThreeTimes() {
        begin(slowLink(), SIZE);
        RaftNode late = start("n3");
        pass(2);
        for (int restarts = 0; restarts < 3; restarts++) {
            assertThat(risks(late)).isEmpty();
            propose(1, 1);
            snapshot();
            pass(2);
        }
        assertThat(risks(late)).singleElement().asString().contains("3 times", "transferLogBytes");
        return late;
    }

    @Test
    void aTransferThatKeepsRestartingIsARiskUntilTheMemberCatchesUp() {
        RaftNode late = restartTransferThreeTimes();
        propose(1, 1);
        cluster.await(() -> risks(late).isEmpty());
        assertThat(late.status().commitIndex())
                .isEqualTo(cluster.leader().status().commitIndex());
    }

    @Test
    void theRiskOfATransferEndsWithTheRemovalOfTheMember() {
        RaftNode late = restartTransferThreeTimes();
        NodeStatus status = cluster.leader().status();
        cluster.get(cluster.leader()
                .administration()
                .changeMembership(status.configuration().without(NodeId.of("n3")), status.configurationIndex()));
        cluster.await(() -> risks(late).isEmpty());
    }

    @Test
    void snapshotsThatAStoppedMemberMissesAreNoRisk() {
        begin(slowLink(), SIZE);
        for (int i = 0; i < 5; i++) {
            propose(1, 1);
            snapshot();
        }
        RaftNode late = start("n3");
        pass(2);
        assertThat(risks(late)).isEmpty();
        assertThat(risks(cluster.leader())).isEmpty();
    }

    @Test
    void aLackOfSpaceIsARiskUntilThereIsAMargin() {
        spareBytes = SIZE * 9 / 10;
        begin(slowLink(), SIZE);
        pass(7);
        assertThat(risks(cluster.leader())).singleElement().asString().contains("enlarge the volume");
        spareBytes = SIZE * 11 / 10;
        propose(SIZE, 1);
        snapshot();
        pass(7);
        assertThat(risks(cluster.leader())).hasSize(1);
        spareBytes = 2 * SIZE;
        pass(2);
        assertThat(risks(cluster.leader())).isEmpty();
    }

    /** A log store may write each entry as a batch of its own, which takes far more space than a short command. */
    @Test
    void theFramesOfShortEntriesCountAsFree() {
        usableBytes = OptionalLong.of(SIZE);
        begin(slowLink().trailingBytes(SIZE / 10), SIZE);
        pass(7);
        spareBytes = SIZE / 2;
        propose(1, 20);
        pass(2);
        assertThat(risks(cluster.leader())).isEmpty();
        spareBytes = SIZE / 10; // another program writes
        propose(1, 1);
        pass(2);
        assertThat(risks(cluster.leader())).hasSize(1);
    }

    @Test
    void theLogThatCanBeDeletedCountsAsFree() {
        usableBytes = OptionalLong.of(SIZE);
        begin(slowLink(), SIZE);
        pass(7);
        spareBytes = SIZE * 6 / 10;
        propose(SIZE / 2, 1);
        pass(2);
        assertThat(risks(cluster.leader())).isEmpty();
        spareBytes = SIZE * 4 / 10; // another program writes
        propose(1, 1);
        pass(2);
        assertThat(risks(cluster.leader())).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"60, 0", "30, 1"})
    void theLogFromBeforeARestartIsARiskOnlyIfSpaceIsCritical(int sparePercent, int expected) {
        spareBytes = (long) SIZE * sparePercent / 100;
        begin(RaftConfig.builder(), SIZE);
        pass(7);
        assertThat(risks(cluster.leader())).isEmpty();
        String id = cluster.leaderId();
        cluster.stop(id);
        RaftNode restarted = start(id);
        pass(7);
        assertThat(risks(restarted)).hasSize(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStateOnDiskWaitsForItsOwnLogOnlyIfWritesHaveLeftLessThan512MiB(boolean hasWritten) {
        isOnDisk = true;
        usableBytes = OptionalLong.of((512L << 20) + SIZE);
        IDS.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
        propose(hasWritten ? SIZE : 1, 1);
        CompletableFuture<Void> sync = new CompletableFuture<>();
        Objects.requireNonNull(logs.get(cluster.leaderId())).sync = sync;
        CompletableFuture<?> write = cluster.leader().propose(Bytes.EMPTY);
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThat(write.isDone()).isNotEqualTo(hasWritten);
        sync.complete(null);
        cluster.get(write);
    }
}
