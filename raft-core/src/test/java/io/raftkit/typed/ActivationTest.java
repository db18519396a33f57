package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static io.raftkit.fixtures.VirtualCluster.HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.NotLeaderException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.TimedCommand;
import io.raftkit.recovery.Restore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The time between the start of a new version on all members and its activation. */
class ActivationTest extends DepositVersions {
    private static final Bytes DEPOSIT = PLAIN.protocol().commands().encode(new Plain.Deposit(1));

    record Sum(long total) {}

    record Counted(long total, long count) {}

    private static final class Summing extends DeclaredStateMachine<Plain, String, Long, Sum> {
        Summing() {
            super(new Sum(0));
        }

        @Override
        public Long apply(ApplyContext context, Plain command) {
            setState(new Sum(state().total() + 1));
            return state().total();
        }

        @Override
        public Long query(String query) {
            return state().total();
        }
    }

    /** Uses its new field without a version check. */
    private static final class Counting extends DeclaredStateMachine<Plain, String, Long, Counted> {
        private final transient boolean hasTimer;

        Counting(boolean hasTimer) {
            super(new Counted(0, 0));
            this.hasTimer = hasTimer;
        }

        @Override
        public Long apply(ApplyContext context, Plain command) {
            setState(new Counted(state().total() + 1, state().count() + 1));
            return state().total();
        }

        @Override
        public Optional<TimedCommand<Plain>> nextTimer() {
            return hasTimer && state().count() == 0
                    ? Optional.of(new TimedCommand<>(0, new Plain.Deposit(1)))
                    : Optional.empty();
        }

        @Override
        public Long query(String query) {
            return state().total();
        }
    }

    private void beginWithSum() {
        settings = builder -> builder.stateMachine(PLAIN.protocol().stateMachine(new Summing()));
        begin(PLAIN, new Plain.Deposit(1));
        ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
    }

    private void addCount(boolean hasTimer) {
        settings = builder -> builder.stateMachine(PLAIN.protocol().stateMachine(new Counting(hasTimer)));
    }

    /** Stops all members, and replaces their stores by a backup. */
    private void restoreAll() throws IOException {
        List<Endpoint> members = ids.stream().map(VirtualCluster::endpoint).toList();
        try (SnapshotStream backup =
                cluster.get(cluster.leader().administration().backup())) {
            Bytes state = Bytes.wrap(backup.state().readAllBytes());
            ids.forEach(cluster::stop);
            for (String id : ids) {
                cluster.restore(
                        Restore.among(GroupId.DEFAULT, NodeId.of(id), members),
                        new SnapshotStream(backup.snapshot(), state.asInputStream()));
            }
        }
    }

    /** Runs single tasks, because a whole activation fits into one step of {@code cluster.await}. */
    private void stepUntil(BooleanSupplier condition) {
        for (int tasks = 0; !condition.getAsBoolean(); tasks++) {
            assertThat(tasks).as("tasks until the condition holds").isLessThan(10_000);
            cluster.loop.step();
        }
    }

    private CompletableFuture<Bytes> proposeOnceLed(RaftNode node) {
        stepUntil(() -> node.status().leader() != null);
        return node.propose(DEPOSIT);
    }

    @Test
    void commandsAndTimersWaitAfterAFullRestart() {
        beginWithSum();
        addCount(true);
        ids.forEach(cluster::stop);
        ids.forEach(id -> start(id, PLAIN, 2));

        cluster.get(proposeOnceLed(cluster.node("n1")));
        cluster.pass(ELECTION_TIMEOUT);

        assertAllHave(3);
    }

    @Test
    void commandsWaitAtTheEndOfAQuietRollout() {
        beginWithSum();
        addCount(false);
        restart("n1", PLAIN, 2);
        restart("n2", PLAIN, 2);
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        RaftNode leader = cluster.leader();
        long beforeDeclaration = leader.status().lastApplied();

        CompletableFuture<Bytes> atLast = proposeOnceLed(start("n3", PLAIN, 2));
        stepUntil(() -> leader.status().lastApplied() > beforeDeclaration);
        cluster.get(leader.propose(DEPOSIT));
        cluster.get(atLast);

        assertAllHave(3);
    }

    @Test
    void firstMemberOfARolloutDoesNotWait() {
        begin(PLAIN, new Plain.Deposit(100));
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");

        CompletableFuture<Bytes> answer = proposeOnceLed(start("n3", PLAIN, 2));
        cluster.pass(HEARTBEAT.multipliedBy(2));

        assertThat(answer).isCompleted();
    }

    @Test
    void absentMemberDelaysCommandsOnlyBriefly() {
        begin(PLAIN, new Plain.Deposit(100));
        ids.forEach(cluster::stop);
        RaftNode node = start("n1", PLAIN, 2);
        assertThatThrownBy(() -> cluster.get(node.propose(DEPOSIT))).hasCauseInstanceOf(NotLeaderException.class);
        start("n2", PLAIN, 2);

        CompletableFuture<Bytes> answer = proposeOnceLed(node);
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));

        assertThat(answer).isCompleted();
        assertThat(balance("n2")).isEqualTo(101);
    }

    @Test
    void timersFireWhileAVersionIsHeld() {
        addCount(false);
        startAll(PLAIN, 1);
        settings = builder ->
                builder.holdVersion(true).stateMachine(PLAIN.protocol().stateMachine(new Counting(true)));

        restartAll(PLAIN, 2);

        awaitVersion(1);
        assertAllHave(1);
    }

    @Test
    void standaloneNodeRemovesACommandAfterASnapshot() {
        ids = List.of("n1");
        begin(GIFT, new WithGift.GiftDeposit());
        assertStopped(restart("n1", PLAIN, 1), "Gift");

        cluster.get(restart("n1", GIFT, 1).snapshot());
        restart("n1", PLAIN, 2);

        assertAllHave(7);
    }

    @Test
    void versionCheckIsDeletedAndAnActiveVersionReverted() {
        List<IntUnaryOperator> prices =
                List.of(active -> 50, active -> active >= 2 ? 60 : 50, active -> 60, active -> active == 3 ? 60 : 50);
        for (int version = 1; version <= prices.size(); version++) {
            IntUnaryOperator price = prices.get(version - 1);
            settings = builder -> builder.stateMachine(PLAIN.protocol().stateMachine(new Ledger<Plain>(any -> 0) {
                @Override
                public Long apply(ApplyContext context, Plain command) {
                    balance += price.applyAsInt(context.applicationVersion());
                    return balance;
                }
            }));
            if (version == 1) {
                startAll(PLAIN, version);
            }
            for (String id : ids) {
                restart(id, PLAIN, version);
                propose(id, PLAIN, new Plain.Deposit(1));
            }
        }
        restartAll(PLAIN, 4);

        assertAllHave(5 * 50 + 6 * 60 + 50);
    }

    @Test
    void overdueTimerOfAnOldBackupWaits() throws IOException {
        beginWithSum();
        restoreAll();
        addCount(true);

        ids.forEach(id -> start(id, PLAIN, 3));
        awaitVersion(3);
        cluster.pass(ELECTION_TIMEOUT);

        assertAllHave(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void oldBackupIsNotRefusedForTheSchemaOfCommands(int members) throws IOException {
        ids = IDS.subList(0, members);
        begin(FEE, new WithFee.Deposit(100, 10));
        restoreAll();

        ids.forEach(id -> start(id, TIP, 3));
        propose("n1", TIP, new WithTip.Deposit(1, 5));
        restartAll(TIP, 3);

        assertAllHave(91);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void restoredClusterThatHasRunTheOldVersionRefusesARenamedField(int members) throws IOException {
        ids = IDS.subList(0, members);
        begin(PLAIN, new Plain.Deposit(100));
        restoreAll();
        begin(PLAIN, new Plain.Deposit(1));

        assertThatThrownBy(() -> restart("n1", RENAMED, 2)).hasMessageContainingAll("amount", "cents");
    }

    @Test
    void undoneFieldIsRefusedAlsoOnASingleNode() {
        ids = List.of("n1");
        beginWithSum();
        var original = settings;
        addCount(false);
        restart("n1", PLAIN, 1);
        propose("n1", PLAIN, new Plain.Deposit(1));
        settings = original;

        assertThatThrownBy(() -> restart("n1", PLAIN, 2)).hasMessageContainingAll("Sum.count", "@JsonIgnoreProperties");
    }
}
