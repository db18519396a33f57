package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose state machine keeps its state on disk, in virtual time. */
class StateOnDiskTest {
    private static final Duration UNTIL_COMMITTED = Duration.ofSeconds(6);

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, Disk> disks = new TreeMap<>();
    private final Map<String, MemorySnapshotStore> snapshots = new TreeMap<>();

    private RaftConfig config = RaftConfig.builder().trailingBytes(0).build();

    /** What survives a restart. */
    private static final class Disk {
        private Bytes position = Bytes.EMPTY;
        private String text = "";
        private boolean isFull;
        private boolean isBroken;
        private long reportedSize;
        private int captures;
        private Runnable beforeRestore = () -> {};

        /** How much may change before a commit is due. */
        private int changesPerCommit = Integer.MAX_VALUE;
    }

    /** Appends commands to a text. */
    private static final class DurableText implements DurableStateMachine {
        private final Disk disk;
        private final List<String> applied = new ArrayList<>();
        private String text;

        DurableText(Disk disk) {
            this.disk = disk;
            this.text = disk.text;
        }

        @Override
        public Bytes position() {
            return disk.position;
        }

        @Override
        public Commit commit(Bytes position) {
            String committed = text;
            return () -> {
                if (disk.isBroken) {
                    throw new IllegalStateException("the state is broken");
                } else if (disk.isFull) {
                    throw new IOException("the disk is full");
                }
                disk.position = position;
                disk.text = committed;
            };
        }

        @Override
        public boolean isCommitDue() {
            return text.length() - disk.text.length() >= disk.changesPerCommit;
        }

        @Override
        public long sizeBytes() {
            return disk.reportedSize;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            applied.add(command.toUtf8());
            text += command.toUtf8();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(text);
        }

        @Override
        public Capture capture() {
            disk.captures++;
            return Bytes.utf8(text)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            disk.beforeRestore.run();
            text = Bytes.wrap(source.readAllBytes()).toUtf8();
        }
    }

    private Disk disk(String id) {
        return disks.computeIfAbsent(id, any -> new Disk());
    }

    private DurableText start(String id, String... members) {
        DurableText machine = new DurableText(disk(id));
        start(id, machine, members);
        return machine;
    }

    private void start(String id, DurableText machine, String... members) {
        cluster.start(
                id,
                builder -> builder.members(
                                Stream.of(members).map(VirtualCluster::endpoint).toList())
                        .config(config)
                        .snapshots(snapshots.computeIfAbsent(id, any -> new MemorySnapshotStore()))
                        .stateMachine(machine));
    }

    private void startAll() {
        Stream.of("n1", "n2", "n3").forEach(id -> start(id, "n1", "n2", "n3"));
        cluster.awaitLeaderOtherThan("n3");
    }

    private void propose(String... commands) {
        Stream.of(commands).forEach(command -> cluster.get(cluster.leader().propose(Bytes.utf8(command))));
    }

    private String text(String id) {
        return cluster.text(cluster.node(id).query(Bytes.EMPTY));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartedNodeAppliesOnlyWhatFollowsTheLastCommit(boolean commitsAtStop) {
        start("n1", "n1");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        propose("a", "b");
        cluster.pass(UNTIL_COMMITTED);
        propose("c");
        disks.values().forEach(disk -> disk.isFull = !commitsAtStop);
        cluster.stop("n1");
        disks.values().forEach(disk -> disk.isFull = false);

        DurableText restarted = start("n1", "n1");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        assertThat(text("n1")).isEqualTo("abc");
        assertThat(restarted.applied).isEqualTo(commitsAtStop ? List.of() : List.of("c"));
    }

    @Test
    void theLogIsCompactedAfterACommitWithoutASnapshot() throws IOException {
        startAll();
        propose("a", "b", "c");
        RaftNode leader = cluster.leader();
        assertThat(leader.status().firstIndex()).isEqualTo(1);
        cluster.pass(UNTIL_COMMITTED);
        assertThat(leader.status().firstIndex()).isEqualTo(leader.status().lastApplied() + 1);
        for (MemorySnapshotStore store : snapshots.values()) {
            assertThat(store.latest()).isEmpty();
        }
    }

    @Test
    void asMuchLogIsKeptForFollowersAsTheStateIsLong() {
        Stream.of("n1", "n2", "n3").forEach(id -> disk(id).reportedSize = 1_000_000);
        startAll();
        propose("a", "b", "c");
        cluster.pass(UNTIL_COMMITTED);
        propose("d");
        cluster.pass(UNTIL_COMMITTED);
        assertThat(cluster.leader().status().firstIndex()).isEqualTo(1);
    }

    @Test
    void logThatIsLongerThanTheStateIsCompacted() {
        Stream.of("n1", "n2", "n3").forEach(id -> disk(id).reportedSize = 10_000);
        startAll();
        cluster.pass(UNTIL_COMMITTED);
        for (int i = 0; i < 30; i++) {
            propose("a".repeat(1_000));
        }
        cluster.pass(UNTIL_COMMITTED);
        NodeStatus status = cluster.leader().status();
        assertThat(status.lastIndex() - status.firstIndex() + 1).isBetween(8L, 10L);
    }

    /** After a crash, the state would otherwise contain an entry that the log lacks. */
    @Test
    void aLeaderCommitsNoStateThatItsOwnLogDoesNotHoldDurably() {
        SlowLog log = new SlowLog();
        config = config.toBuilder().electionTimeout(Duration.ofSeconds(10)).build();
        DurableText machine = new DurableText(disk("n1"));
        cluster.start(
                "n1",
                builder -> builder.members("n1=memory:n1", "n2=memory:n2", "n3=memory:n3")
                        .config(config)
                        .log(log)
                        .stateMachine(machine));
        Stream.of("n2", "n3").forEach(id -> start(id, "n1", "n2", "n3"));
        cluster.await(() -> cluster.node("n1").health().isReady());
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("n1")));
        cluster.pass(UNTIL_COMMITTED);

        log.gate = new CompletableFuture<>();
        propose("a");
        cluster.pass(UNTIL_COMMITTED);
        assertThat(machine.text).isEqualTo("a");
        assertThat(disk("n1").text).isEmpty();

        log.gate.complete(null);
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThat(disk("n1").text).isEqualTo("a");
    }

    /** A log in memory whose writes are durable when the gate is complete. */
    private static final class SlowLog extends OverridableLog {
        private CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return super.write(write).runAfterBoth(gate, () -> {});
        }
    }

    @Test
    void aFollowerThatLacksTheLogReceivesTheState() throws IOException {
        startAll();
        cluster.stop("n3");
        propose("a", "b", "c");
        cluster.pass(UNTIL_COMMITTED);

        DurableText behind = start("n3", "n1", "n2", "n3");
        cluster.await(() -> behind.text.equals("abc"));
        assertThat(behind.applied).isEmpty();
        assertThat(disk("n3").text).isEqualTo("abc");
        assertThat(snapshots.get("n3"))
                .isNotNull()
                .satisfies(store -> assertThat(store.latest()).isPresent());
        cluster.stop("n3");

        DurableText again = start("n3", "n1", "n2", "n3");
        propose("d");
        cluster.await(() -> again.text.equals("abcd"));
        assertThat(again.applied).containsExactly("d");
    }

    @Test
    void sessionsAreCommittedWithTheState() {
        startAll();
        Session session = cluster.get(Session.open(cluster.node("n1"), Duration.ofMinutes(10)));
        cluster.get(session.propose(Bytes.utf8("a")));
        cluster.pass(UNTIL_COMMITTED);
        for (String id : List.of("n2", "n3")) {
            cluster.stop(id);
            start(id, "n1", "n2", "n3");
            cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
        }
        cluster.get(session.propose(Bytes.utf8("b")));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        assertThat(Stream.of("n1", "n2", "n3").map(this::text)).containsOnly("ab");
    }

    @Test
    void aNodeWithAFullDiskKeepsItsLogUntilACommitSucceeds() {
        startAll();
        RaftNode leader = cluster.leader();
        disk(cluster.leaderId()).isFull = true;
        propose("a");
        cluster.pass(UNTIL_COMMITTED.multipliedBy(2));
        assertThat(leader.status().firstIndex()).isEqualTo(1);
        disk(cluster.leaderId()).isFull = false;
        cluster.pass(UNTIL_COMMITTED);
        assertThat(leader.status().firstIndex()).isGreaterThan(1);
    }

    /** What cannot be committed takes memory. */
    @Test
    void aNodeWithAFullDiskAppliesNothingOnceMuchHasChanged() {
        startAll();
        String leader = cluster.leaderId();
        disk(leader).isFull = true;
        disk(leader).changesPerCommit = 2;
        propose("a", "b");
        cluster.await(() -> !cluster.leaderId().equals(leader));
        propose("c", "d", "e");
        cluster.pass(UNTIL_COMMITTED.multipliedBy(2));
        long applied = cluster.node(leader).status().lastApplied();
        assertThat(applied).isLessThan(cluster.leader().status().lastApplied() - 2);
        disk(leader).isFull = false;
        cluster.pass(UNTIL_COMMITTED);
        assertThat(text(leader)).isEqualTo("abcde");
    }

    @Test
    void frequentSnapshotsDoNotKeepTheLog() {
        start("n1", "n1");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        for (int i = 0; i < 20; i++) {
            propose("a");
            cluster.get(cluster.node("n1").snapshot());
            cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        }
        assertThat(cluster.node("n1").status().firstIndex()).isGreaterThan(15);
    }

    @Test
    void aNodeWhoseStateIsBrokenStops() {
        startAll();
        RaftNode leader = cluster.leader();
        disk(cluster.leaderId()).isBroken = true;
        propose("a");
        cluster.pass(UNTIL_COMMITTED);
        assertThat(leader.failure()).get().hasToString("java.lang.IllegalStateException: the state is broken");
    }

    @Test
    void anObjectWithCommandsThatWereNotCommittedIsRefused() {
        DurableText machine = start("n1", "n1");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        propose("a");
        cluster.stop("n1");
        assertThatThrownBy(() -> start("n1", machine, "n1"))
                .hasMessageStartingWith("n1: the state machine object holds the state of another node");
    }

    /** A crash has interrupted its installation. */
    @Test
    void aReceivedSnapshotBeyondTheLogIsRestored() throws IOException {
        start("n1", "n1");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        propose("a");
        SnapshotMetadata own = cluster.get(cluster.node("n1").snapshot()).metadata();
        cluster.stop("n1");
        LogId later = new LogId(own.lastIncluded().term(), own.lastIncluded().index() + 100);
        SnapshotMetadata received =
                new SnapshotMetadata(later, own.configurationIndex(), own.configuration(), own.timestamp());
        try (SnapshotStore.Writer writer =
                Objects.requireNonNull(snapshots.get("n1")).begin(received)) {
            Bytes.utf8("a and later").writeTo(writer.output());
            writer.commit();
        }

        start("n1", "n1");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        assertThat(text("n1")).isEqualTo("a and later");
    }

    @Test
    void aSnapshotOnRequestHoldsEverythingAppliedBefore() throws IOException {
        start("n1", "n1");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        propose("a", "b");
        var taken = cluster.get(cluster.node("n1").snapshot());
        assertThat(taken.index()).isEqualTo(cluster.node("n1").status().lastApplied());
        assertThat(disk("n1").text).isEqualTo("ab");
    }

    /** Starts to send a state to n3, which takes 10 s. */
    private void beginSlowTransfer() {
        config = config.toBuilder()
                .snapshotChunkBytes(4096)
                .snapshotSendBytesPerSecond(10_000)
                .build();
        startAll();
        cluster.stop("n3");
        propose("a".repeat(100_000), "b");
        cluster.pass(UNTIL_COMMITTED);
        start("n3", "n1", "n2", "n3");
        cluster.pass(Duration.ofSeconds(3));
        assertThat(disk(cluster.leaderId()).captures).isEqualTo(1);
    }

    private void proposeFor(Duration time) {
        for (int second = 0; second < time.toSeconds(); second++) {
            propose("c");
            cluster.pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void theLogIsKeptForAnInterruptedReceiverUntilItHasCaughtUp() {
        beginSlowTransfer();

        cluster.cut("n3", Duration.ofSeconds(40));
        proposeFor(Duration.ofSeconds(80));

        assertThat(text("n3")).hasSize(100_081);
        assertThat(disk(cluster.leaderId()).captures).isEqualTo(1);
        assertThat(cluster.leader().status().firstIndex()).isGreaterThan(70);
    }

    @Test
    void theLogIsNotKeptForAReceiverThatNeverReturns() {
        beginSlowTransfer();

        cluster.stop("n3");
        proposeFor(Duration.ofMinutes(6));

        assertThat(cluster.leader().status().firstIndex()).isGreaterThan(350);
        assertThat(disk(cluster.leaderId()).captures).isEqualTo(1);
    }

    @Test
    void aNewLeaderNeitherWritesTheStateNorKeepsTheLogForAMemberThatHasNotAnswered() {
        List.of("n1", "n2").forEach(id -> disk(id).changesPerCommit = 1);
        startAll();
        cluster.stop("n3");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5));
        cluster.get(cluster.leader().administration().transferLeadership());
        cluster.await(() ->
                Stream.of("n1", "n2").anyMatch(id -> cluster.node(id).status().isLeader()));

        propose("a");
        proposeFor(Duration.ofSeconds(20));

        assertThat(disk(cluster.leaderId()).captures).isZero();
        assertThat(cluster.leader().status().firstIndex()).isGreaterThan(20);
    }

    @Test
    void closingANodeEndsARestore() {
        beginSlowTransfer();
        RaftNode receiver = cluster.node("n3");
        disk("n3").beforeRestore = receiver::close;

        cluster.await(() -> !receiver.health().isLive());

        assertThat(disk("n3").text).isEmpty();
        assertThat(receiver.failure()).isEmpty();
    }

    @Test
    void aStateOnDiskCannotShareALog() {
        assertThatThrownBy(() -> StateMachines.of("heap", new Text()).and("disk", new DurableText(disk("n1"))))
                .hasMessageContaining("keep all parts of the state in one store");
    }

    @Test
    void aStateOnDiskCannotRunOnTheRaftLoop() {
        assertThatThrownBy(() -> cluster.start(
                        "n1",
                        builder -> builder.members("n1=memory:n1")
                                .stateMachine(new DurableText(disk("n1")))
                                .nonBlocking()))
                .hasMessageContaining("leave out nonBlocking()");
    }
}
