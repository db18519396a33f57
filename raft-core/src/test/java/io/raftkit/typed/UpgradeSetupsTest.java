package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Restore;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades with unusual settings, members and stores. */
@Tag("full")
class UpgradeSetupsTest extends DepositVersions {
    record Before(long amountDue) {}

    record After(long amountDue, @Since(2) long tip) {}

    private record Stored(Bytes position, long balance) {}

    private final Map<String, Stored> disks = new HashMap<>();

    private final class LedgerOnDisk<C> extends Ledger<C> implements DurableTypedStateMachine<C, String, Long> {
        private final String id;

        LedgerOnDisk(String id, Version<C> version) {
            super(version.amount());
            this.id = id;
            balance = stored().balance();
        }

        private Stored stored() {
            return disks.getOrDefault(id, new Stored(Bytes.EMPTY, 0));
        }

        @Override
        public Bytes position() {
            return stored().position();
        }

        @Override
        public Commit commit(Bytes position) {
            Stored next = new Stored(position, balance);
            return () -> disks.put(id, next);
        }
    }

    private boolean isOnDisk;

    @Override
    <C> StateMachine machine(String id, Version<C> version) {
        return isOnDisk ? version.protocol().durableStateMachine(new LedgerOnDisk<>(id, version)) : version.machine();
    }

    private void withoutSource(String id) {
        settings = builder -> builder.transport(cluster.losing(id, Message.RequestState.class::isInstance));
    }

    @Test
    void followersThatForwardNoProposalsDeclareTheirVersions() {
        settings = builder -> builder.config(
                RaftConfig.DEFAULTS.toBuilder().forwardProposals(false).build());
        startAll(PLAIN, 1);

        roll(GIFT, 2);

        awaitVersion(2);
        assertThat(propose(cluster.leaderId(), GIFT, new WithGift.GiftDeposit()))
                .isEqualTo(7);
    }

    @Test
    void observerHoldsAnAdditionBackUntilItIsRemoved() {
        begin(PLAIN, new Plain.Deposit(100));
        settings = builder ->
                builder.joinAs(Suffrage.OBSERVER, VirtualCluster.endpoint("n4"), VirtualCluster.endpoint("n1"));
        join(PLAIN, 1);
        settings = builder -> builder;
        roll(GIFT, 1);
        assertRefused("n1", GIFT, new WithGift.GiftDeposit(), "[n4]");

        cluster.get(cluster.leader().administration().changeMembers(now -> now.without(NodeId.of("n4"))));

        assertThat(propose("n1", GIFT, new WithGift.GiftDeposit())).isEqualTo(107);
    }

    @Test
    void threeVersionsRunTogether() {
        begin(PLAIN, new Plain.Deposit(100));
        restart("n1", GIFT, 3);
        restart("n2", PLAIN, 2);
        assertRefused("n1", GIFT, new WithGift.GiftDeposit(), "GiftDeposit");

        restart("n3", GIFT, 3);
        awaitVersion(2);
        assertRefused("n1", GIFT, new WithGift.GiftDeposit(), "[n2]");
        restart("n2", GIFT, 3);

        propose("n1", GIFT, new WithGift.GiftDeposit());
        assertAllHave(107);
    }

    /** The node that declares first decides. If both start at once, the order of their messages does. */
    @ParameterizedTest
    @CsvSource({"1, 0, false", "1, 0, true", "1, 3, false", "2, 0, false", "2, 0, true", "2, 3, false"})
    void rollbackThatRacesWithTheLastUpgradeLeavesAWayForward(int declared, int timeoutsDown, boolean isUpgradeLate) {
        begin(PLAIN, new Plain.Deposit(100));
        restart("n1", GIFT, declared);
        restart("n2", GIFT, declared);
        cluster.awaitLeaderOtherThan("n1");
        List.of("n1", "n3").forEach(cluster::stop);

        start("n3", GIFT, declared);
        if (isUpgradeLate) {
            cluster.cut("n3", ELECTION_TIMEOUT.multipliedBy(2));
        }
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(timeoutsDown));
        RaftNode back = start("n1", PLAIN, 1);
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));

        boolean lacksActiveType = declared == 1 && !isUpgradeLate;
        if (lacksActiveType) {
            propose("n2", GIFT, new WithGift.GiftDeposit());
            assertStopped(back, "Gift");
        } else if (back.failure().isEmpty()) {
            assertRefused("n2", GIFT, new WithGift.GiftDeposit(), "[n1]");
        }
        restart("n1", GIFT, declared);
        propose("n1", GIFT, new WithGift.GiftDeposit());
        assertAllHave(lacksActiveType ? 114 : 107);
    }

    @Test
    void stateOnDiskIsCommittedAtACleanStop() {
        isOnDisk = true;
        begin(FEE, new WithFee.Deposit(100, 10));

        restartAll(REDUCED, 2);

        assertAllHave(90);
    }

    @Test
    void stateOnDiskCarriesTheShapes() {
        isOnDisk = true;
        begin(PLAIN, new Plain.Deposit(100));
        roll(GIFT, 2);
        propose("n1", GIFT, new WithGift.GiftDeposit());

        assertThatThrownBy(() -> restart("n3", RENAMED, 3)).hasMessageContaining("cents");
        start("n3", GIFT, 2);
        restartAll(GIFT, 2);

        assertAllHave(107);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newMemberWithoutASourceReplaysNoRemovedFieldHoweverOftenItStarts(boolean onDisk) {
        isOnDisk = onDisk;
        begin(FEE, new WithFee.Deposit(100, 10));
        roll(FEE, 2);
        roll(REDUCED, 3);
        withoutSource("n4");

        assertStopped(start("n4", REDUCED, 3), "fee");
        assertStopped(restart("n4", REDUCED, 3), "fee");
        settings = builder -> builder;
        restart("n4", REDUCED, 3);

        assertThat(balance("n4")).isEqualTo(90);
    }

    @Test
    void wipedMemberStaysNewUntilItHasDeclared() {
        begin(FEE, new WithFee.Deposit(100, 10));
        roll(REDUCED, 2);
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        cluster.wipe("n3");
        withoutSource("n3");
        RaftNode node = start("n3", REDUCED, 2);
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(5));
        var _ = cluster.leader()
                .administration()
                .changeMembers(now -> now.with(now.member(node.id())
                        .orElseThrow()
                        .with(cluster.newIncarnation("n3"))
                        .with(Suffrage.LEARNER)));

        assertStopped(node, "fee");
        assertStopped(restart("n3", REDUCED, 2), "fee");
    }

    @Test
    void harmlessCommandDoesNotMakeANewMemberReplayARemovedField() {
        begin(PLAIN, new Plain.Deposit(100));
        roll(FEE_SINCE, 2);
        propose("n1", FEE_SINCE, new Marked.Deposit(100, 10));
        roll(REDUCED, 3);
        withoutSource("n4");

        assertStopped(start("n4", REDUCED, 3), "fee");
    }

    @Test
    void clusterWithoutSnapshotsGainsAMemberAfterAnUnusedFieldIsRemoved() {
        settings = builder -> builder.snapshotPolicy(since -> false);
        begin(TIP, new WithTip.Deposit(100, 10));
        roll(REDUCED, 2);
        settings = builder -> builder.snapshotPolicy(since -> false)
                .transport(cluster.losing("n4", Message.RequestState.class::isInstance));

        join(REDUCED, 2);

        assertThat(balance("n4")).isEqualTo(100);
    }

    @Test
    void loneNodeRemovesAnUnusedFieldAndLaterAddsAnother() {
        ids = List.of("n1");
        begin(TIP, new WithTip.Deposit(100, 10));

        roll(REDUCED, 2);
        roll(FEE_SINCE, 3);
        roll(FEE_SINCE, 3);

        assertAllHave(100);
    }

    @Test
    void nodeThatKeepsItsWholeLogNeedsItsAliasForGood() {
        ids = List.of("n1");
        LogStore log = durableLog();
        settings = builder -> builder.log(log);
        begin(PLAIN, new Plain.Deposit(100));
        roll(ALIASED, 2);

        assertStopped(restart("n1", RENAMED, 3), "amount");

        roll(ALIASED, 2);
        assertAllHave(100);
    }

    private static LogStore durableLog() {
        LogStore log = new MemoryLogStore();
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (proxy, method, arguments) ->
                        method.getName().equals("isDurable") ? true : method.invoke(log, arguments));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupFromTheMiddleOfAnUpgradeWaitsForNoFormerMember(boolean holds) throws IOException {
        settings = builder -> builder.holdVersion(holds);
        begin(PLAIN, new Plain.Deposit(100));
        restart("n1", GIFT, 1);
        try (SnapshotStream backup =
                cluster.get(cluster.node("n1").administration().backup())) {
            cluster.restore(Restore.as(GroupId.DEFAULT, VirtualCluster.endpoint("n1")), backup);
        }
        ids.forEach(cluster::stop);
        ids = List.of("n1");
        assertThatThrownBy(() -> start("n1", RENAMED, holds ? 2 : 1)).hasMessageContaining("cents");

        RaftNode node = start("n1", GIFT, 1);
        cluster.pass(ELECTION_TIMEOUT);
        if (holds) {
            cluster.get(node.confirmVersion(1));
        }

        assertThat(propose("n1", GIFT, new WithGift.GiftDeposit())).isEqualTo(107);
    }

    @Test
    void survivorOfAnUnfinishedUpgradeGoesBack() {
        begin(PLAIN, new Plain.Deposit(100));
        restart("n1", GIFT, 2);
        ids.forEach(cluster::stop);
        try (Survivor survivor = cluster.survivor("n1")) {
            survivor.beginNewCluster(VirtualCluster.endpoint("n1").address());
        }

        start("n1", PLAIN, 1);

        assertThat(propose("n1", PLAIN, new Plain.Deposit(1))).isEqualTo(101);
    }

    @Test
    void nodeThatCannotApplyItsDeclarationDoesNotRepeatIt() {
        features = Levels.SHAPES; // a node makes only one declaration
        begin(PLAIN, new Plain.Deposit(100));
        cluster.awaitLeaderOtherThan("n3");
        AtomicInteger declarations = new AtomicInteger();
        // A rebuild pauses applying, and this one never gets its snapshot.
        settings = builder -> builder.config(RaftConfig.DEFAULTS.toBuilder()
                        .requestTimeout(ELECTION_TIMEOUT)
                        .build())
                .transport(cluster.losing(
                        "n3",
                        message -> message instanceof Message.ForwardProposals
                                ? declarations.incrementAndGet() == 1
                                : message instanceof Message.RequestState request && request.minIndex() > 0));
        cluster.stop("n3");
        RaftNode node = start("n3", GIFT, 2);
        cluster.await(() -> declarations.get() == 1);
        long before = cluster.leader().status().commitIndex();

        var _ = node.rebuildState(NodeId.of("n1"));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(10));

        assertThat(cluster.leader().status().commitIndex()).isEqualTo(before + 1);
    }

    @Test
    void mapperThatIsConfiguredAfterTheStartRefusesNothingDuringAnUpgrade() {
        ObjectMapper first = new ObjectMapper();
        ObjectMapper second = new ObjectMapper();
        var before = new Version<>(Ledger.protocol(JsonCodec.of(Before.class, first)), Before::amountDue);
        var after = new Version<>(Ledger.protocol(JsonCodec.of(After.class, second)), After::amountDue);
        startAll(before, 1);
        first.setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
        propose("n1", before, new Before(100));

        cluster.stop("n3");
        start("n3", after, 2);
        second.setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        propose("n3", after, new After(10, 0));
        propose("n1", before, new Before(1));
        assertAllHave(111);
    }

    @Test
    void codecThatTheUserWrapsEndsTheChecksButNotTheUpgrade() {
        Codec<WithGift> json = GIFT.protocol().commands();
        var wrapped = new Version<>(Ledger.protocol(Codec.<WithGift>of(json::encode, json::decode)), GIFT.amount());
        begin(PLAIN, new Plain.Deposit(100));

        roll(wrapped, 2);
        propose("n1", wrapped, new WithGift.GiftDeposit());
        roll(GIFT, 3);

        awaitVersion(3);
        assertAllHave(107);
    }

    record Sum(long total) {}

    record Counted(long total, long count) {}

    private static <S> StateMachine declaring(S initial) {
        return PLAIN.protocol().stateMachine(new DeclaredStateMachine<Plain, String, Long, S>(initial) {
            @Override
            public Long apply(ApplyContext context, Plain command) {
                return 0L;
            }

            @Override
            public Long query(String query) {
                return 0L;
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstStatesAreComparedOnlyIfTheirShapesAreEqual(boolean areEqual) {
        for (String id : ids) {
            Object initial = !id.equals("n3") ? new Sum(0) : areEqual ? new Sum(1) : new Counted(0, 0);
            settings = builder -> builder.stateMachine(declaring(initial))
                    .log(durableLog())
                    .snapshots(MemorySnapshotStore.treatedAsDurable());
            start(id, PLAIN, 1);
        }

        cluster.pass(ELECTION_TIMEOUT.multipliedBy(30));

        assertThat(cluster.leader().risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER))
                .isEqualTo(areEqual);
    }
}
