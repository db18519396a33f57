package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.recovery.Survivor;
import io.raftkit.runtime.state.Durability;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with some stores that outlast the process and some that do not, in virtual time. */
class MixedDurabilityTest {
    private static final Duration UNTIL_COMMITTED = Duration.ofSeconds(6);
    private static final RaftConfig EAGER = RaftConfig.builder()
            .snapshotEntries(4)
            .trailingEntries(0)
            .trailingBytes(0)
            .build();
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, DurableLog> logs = new TreeMap<>();
    private final Map<String, TextOnDisk.Disk> disks = new TreeMap<>();
    private List<String> members = ALL;

    /** Its writes are durable when the gate is complete. */
    private static final class DurableLog extends OverridableLog {
        private CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
        private DiskListener listener = DiskListener.NONE;

        @Override
        public boolean isDurable() {
            return true;
        }

        @Override
        public RecoveredLog recover(Context context) {
            listener = context.listener();
            return super.recover(context);
        }

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return super.write(write).runAfterBoth(gate, () -> {});
        }
    }

    private DurableLog log(String id) {
        return logs.computeIfAbsent(id, any -> new DurableLog());
    }

    private TextOnDisk.Disk disk(String id) {
        return disks.computeIfAbsent(id, any -> new TextOnDisk.Disk());
    }

    /** Starts a node as a new process would: on its log, and without snapshots. */
    private RaftNode start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        return cluster.start(
                id,
                builder -> settings.apply(builder.members(
                                members.stream().map(VirtualCluster::endpoint).toList())
                        .config(EAGER)
                        .log(log(id))
                        .snapshots(new MemorySnapshotStore())));
    }

    private RaftNode start(String id) {
        return start(id, builder -> builder);
    }

    private RaftNode startOnDisk(String id) {
        return start(id, builder -> builder.stateMachine(new TextOnDisk(disk(id))));
    }

    private RaftNode startCompacting(String id) {
        return start(id, builder -> builder.snapshots(MemorySnapshotStore.treatedAsDurable()));
    }

    private void propose(String letters) {
        letters.chars()
                .forEach(letter -> cluster.get(cluster.leader().propose(Bytes.utf8(Character.toString(letter)))));
        cluster.pass(ELECTION_TIMEOUT);
    }

    private String text(RaftNode node) {
        cluster.await(() -> node.health().isReady());
        return cluster.text(node.query(Bytes.EMPTY));
    }

    private RaftNode startAlone(UnaryOperator<RaftNodeBuilder> settings) {
        members = List.of("n1");
        RaftNode node = start("n1", settings);
        cluster.await(() -> node.status().isLeader());
        return node;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aDurableLogIsNotCompactedBehindSnapshotsInMemory() {
        ALL.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
        propose("abcdefghijkl");
        for (String id : ALL) {
            assertThat(cluster.node(id).status().snapshotIndex()).isPositive();
            assertThat(cluster.node(id).status().firstIndex()).isEqualTo(1);
        }

        ALL.forEach(cluster::stop);
        assertThat(ALL.stream().map(this::start).toList())
                .allSatisfy(node -> assertThat(text(node)).isEqualTo("abcdefghijkl"));
    }

    @Test
    void neitherARequestNorAFullDiskCompactsIt() {
        RaftNode node = startAlone(builder -> builder);
        propose("ab");
        cluster.get(node.snapshot());
        log("n1").listener.runsShort();
        propose("c");
        log("n1").listener.runsShort();
        cluster.pass(ELECTION_TIMEOUT);
        assertThat(node.status().firstIndex()).isEqualTo(1);
    }

    /** The node would acknowledge the entries in it. */
    @Test
    void aSnapshotInMemoryCountsOnlyOnceTheLogHoldsItsEntries() {
        ALL.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
        RaftNode slow = cluster.node("n3");
        log("n3").gate = new CompletableFuture<>();
        propose("a");
        long index = cluster.get(slow.snapshot()).index();
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThat(slow.status().snapshotIndex()).isLessThan(index);

        log("n3").gate.complete(null);
        cluster.await(() -> slow.status().snapshotIndex() == index);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeWithoutASnapshotStoreRestarts(boolean isLogDurable) {
        MemoryLogStore inMemory = new MemoryLogStore();
        for (String expected : List.of("abcdef", "abcdefabcdef")) {
            try (RaftNode node = RaftNode.builder()
                    .id(NodeId.of("n1"))
                    .members("n1=memory:n1")
                    .config(EAGER)
                    .stateMachine(new Text())
                    .log(isLogDurable ? log("n1") : inMemory)
                    .transport(cluster.network.transport(NodeId.of("n1")))
                    .loops(cluster.loop)
                    .build()
                    .start()) {
                cluster.await(() -> node.status().isLeader());
                Stream.of("a", "b", "c", "d", "e", "f").forEach(each -> cluster.get(node.propose(Bytes.utf8(each))));
                assertThat(text(node)).isEqualTo(expected);
                assertThat(node.status().firstIndex() == 1).isEqualTo(isLogDurable);
                assertThat(node.status().snapshotIndex() == 0).isEqualTo(isLogDurable);
            }
        }
    }

    @Test
    void aStoreThatIsKeptAcrossARestartIsRestoredButNeverReplacesTheLog() throws IOException {
        MemorySnapshotStore kept = new MemorySnapshotStore();
        RaftNode node = startAlone(builder -> builder.snapshots(kept));
        propose("ab");
        SnapshotMetadata own = cluster.get(node.snapshot()).metadata();
        cluster.stop("n1");
        node = startAlone(builder -> builder.snapshots(kept));
        assertThat(node.status().snapshotIndex())
                .isGreaterThanOrEqualTo(own.lastIncluded().index());
        assertThat(text(node)).isEqualTo("ab");
        cluster.stop("n1");

        LogId later = new LogId(own.lastIncluded().term(), 100);
        try (SnapshotStore.Writer writer =
                kept.begin(new SnapshotMetadata(later, own.configurationIndex(), own.configuration(), 0))) {
            writer.commit();
        }
        node = startAlone(builder -> builder.snapshots(kept));
        assertThat(text(node)).isEqualTo("ab");
        assertThat(node.status().firstIndex()).isEqualTo(1);
    }

    @Test
    void aLeaderThatKeepsItsLogServesANewMemberFromIt() {
        startAlone(builder -> builder);
        propose("abcdefghijkl");
        RaftNode added =
                start("n2", builder -> builder.join(VirtualCluster.endpoint("n2"), VirtualCluster.endpoint("n1")));
        assertThat(text(added)).isEqualTo("abcdefghijkl");
        assertThat(added.status().firstIndex()).isEqualTo(1);
    }

    /** Lets n3, which has started, miss some commands, and starts it again. */
    private RaftNode missCommands() {
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        propose("abcdefghijkl");
        cluster.pass(UNTIL_COMMITTED);
        RaftNode behind = start("n3");
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));
        return behind;
    }

    @Test
    void aFollowerRefusesASnapshotUntilItHasADurableStore() {
        startCompacting("n1");
        startCompacting("n2");
        start("n3");
        RaftNode behind = missCommands();
        assertThat(behind.status().firstIndex()).isEqualTo(1);
        assertThat(behind.health().isLive()).isTrue();
        assertThat(behind.health().isReady()).isFalse();
        assertThat(behind.health().reason())
                .startsWith("n3 cannot catch up: the log of " + cluster.leaderId() + " begins at entry")
                .endsWith("Restart n3 with a durable snapshot store, such as FileSnapshotStore");

        cluster.stop("n3");
        assertThat(text(startCompacting("n3"))).isEqualTo("abcdefghijkl");
    }

    @Test
    void aFollowerThatHasRefusedASnapshotCatchesUpWithALeaderThatKeepsItsLog() {
        RaftNode compacting = startCompacting("n1");
        start("n2");
        start("n3");
        cluster.awaitLeaderOtherThan("n3");
        cluster.get(cluster.leader().administration().transferLeadership(compacting.id()));
        RaftNode behind = missCommands();
        assertThat(behind.health().isReady()).isFalse();

        cluster.get(compacting.administration().transferLeadership(NodeId.of("n2")));
        assertThat(text(behind)).isEqualTo("abcdefghijkl");
        assertThat(behind.health().reason()).isEmpty();
    }

    @Test
    void aLeaderWritesItsStateOnlyOnceForAFollowerThatRefusesIt() {
        startOnDisk("n1");
        startOnDisk("n2");
        start("n3");
        missCommands();
        for (int minute = 0; minute < 7; minute++) { // longer than the log is kept for a receiver
            propose("m");
            cluster.pass(Duration.ofMinutes(1));
        }
        assertThat(disk(cluster.leaderId()).captures).isEqualTo(1);

        cluster.stop("n3");
        assertThat(text(startCompacting("n3"))).isEqualTo("abcdefghijklmmmmmmm");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStateOnDiskSurvivesACrashWhileASnapshotInMemoryIsInstalled(boolean isCommitted) {
        ALL.forEach(this::startOnDisk);
        cluster.awaitLeaderOtherThan("n3");
        propose("a");
        cluster.pass(UNTIL_COMMITTED);
        cluster.stop("n3");
        propose("bc");
        cluster.pass(UNTIL_COMMITTED);

        Runnable crash = () -> {
            throw new IllegalStateException("power is lost");
        };
        disk("n3").duringRestore = isCommitted ? () -> disk("n3").afterCommit = crash : crash;
        RaftNode crashing = startOnDisk("n3");
        cluster.await(() -> crashing.failure().isPresent());
        cluster.stop("n3");
        assertThat(disk("n3").text).isEqualTo(isCommitted ? "abc" : "a");

        disk("n3").duringRestore = () -> {};
        disk("n3").afterCommit = () -> {};
        RaftNode restarted = startOnDisk("n3");
        propose("d");
        assertThat(text(restarted)).isEqualTo("abcd");
        cluster.pass(UNTIL_COMMITTED);
        NodeStatus status = restarted.status();
        assertThat(status.firstIndex()).isEqualTo(status.lastIndex() + 1);
    }

    @Test
    void theStatusShowsAReceivedStateOnlyWhenTheLogHasFollowed() {
        ALL.forEach(this::startOnDisk);
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        propose("ab");
        cluster.pass(UNTIL_COMMITTED);

        CompletableFuture<NodeStatus> between = new CompletableFuture<>();
        disk("n3").duringRestore = () ->
                cluster.loop.execute(() -> between.complete(cluster.node("n3").status()));
        RaftNode behind = startOnDisk("n3");
        NodeStatus status = cluster.get(between);
        assertThat(status.firstIndex()).isEqualTo(1);
        assertThat(status.lastApplied()).isLessThanOrEqualTo(status.commitIndex());
        assertThat(text(behind)).isEqualTo("ab");
    }

    @Test
    void aClusterIsRecoveredFromALogThatWasKept() {
        ALL.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
        propose("abcdefgh");
        ALL.forEach(cluster::stop);
        try (Survivor survivor =
                Survivor.open(GroupId.DEFAULT, NodeId.of("n1"), log("n1"), new MemorySnapshotStore())) {
            survivor.beginNewCluster("memory:n1");
        }
        startAlone(builder -> builder);
        propose("ijklmnop");
        cluster.stop("n1");
        startAlone(builder -> builder);

        RaftNode added = start(
                "n4",
                builder -> builder.join(VirtualCluster.endpoint("n4"), VirtualCluster.endpoint("n1"))
                        .snapshots(MemorySnapshotStore.treatedAsDurable()));
        assertThat(text(added)).isEqualTo("abcdefghijklmnop");
    }

    @Test
    void aStateOnDiskDoesNotLetANodeVoteThatHasLostItsLogInMemory() {
        for (String id : ALL) {
            start(id, builder -> builder.log(new MemoryLogStore()).stateMachine(new TextOnDisk(disk(id))));
        }
        cluster.awaitLeaderOtherThan("n3");
        propose("a");
        cluster.pass(UNTIL_COMMITTED);
        cluster.stop("n3");

        RaftNode back =
                start("n3", builder -> builder.log(new MemoryLogStore()).stateMachine(new TextOnDisk(disk("n3"))));
        propose("b");
        assertThat(back.health().reason()).contains("has lost its data");
        cluster.pass(Duration.ofMinutes(1));
        assertThat(text(back)).isEqualTo("ab");
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, true,",
        "true, true, false,",
        "false, false, false,",
        "true, false, false, keeps its whole log",
        "true, false, true, must fit in memory",
        "false, true, false, has durable snapshots but no durable log",
        "false, false, true, has its state on disk but no durable log"
    })
    void onlyAMixOfStoresIsWarnedOf(boolean log, boolean snapshots, boolean state, String expected) {
        assertThat(new Durability(log, snapshots, state).warning().orElse("none"))
                .contains(expected == null ? "none" : expected);
    }
}
