package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.Version;
import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the cluster notices when the records of commands change. */
class RecordedShapesTest extends DepositVersions {
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true"})
    void renamedFieldRefusesTheStartUntilAnAnnotationMendsIt(int declared, boolean hasSnapshot) {
        begin(PLAIN, new Plain.Deposit(100));
        if (hasSnapshot) {
            cluster.get(cluster.node("n3").snapshot());
        }

        assertThatThrownBy(() -> restart("n3", RENAMED, declared))
                .hasMessageContainingAll("amount", "cents", "@Json", "declares version " + declared);

        propose("n1", PLAIN, new Plain.Deposit(1));
        start("n3", PLAIN, 1);
        roll(ALIASED, declared);
        propose("n1", ALIASED, new Aliased.Deposit(10));
        assertAllHave(111);
    }

    @Test
    void newMemberWithARenamedFieldStops() {
        begin(PLAIN, new Plain.Deposit(100));

        join(RENAMED, 2);

        assertThat(cluster.node("n4").failure().orElseThrow())
                .hasMessageContainingAll("amount", "cents", "declares version 2");
        assertAllHave(100);
    }

    @Test
    void renameIsFoundInAStateMachineThatHasBecomeTheFirstOfSeveral() {
        begin(PLAIN, new Plain.Deposit(100));
        settings = builder ->
                builder.stateMachine(StateMachines.of("bank", RENAMED.machine()).and("tips", TIP.machine(), 2));

        assertThatThrownBy(() -> restart("n3", RENAMED, 2))
                .hasMessageContaining("cents")
                .hasMessageNotContaining("tip");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void unmarkedAdditionWaitsForAllMembers(int declared) {
        begin(PLAIN, new Plain.Deposit(100));
        restart("n2", GIFT, declared);
        restart("n3", GIFT, declared);

        assertRefused("n3", GIFT, new WithGift.GiftDeposit(), "GiftDeposit", "[n1]");
        propose("n3", GIFT, new WithGift.Deposit(10));

        restart("n1", GIFT, declared);
        propose("n3", GIFT, new WithGift.GiftDeposit());
        assertAllHave(117);
    }

    @Test
    void firstCommandOfAClusterThatBeginsWithTwoVersionsStopsNoNode() {
        start("n1", FEE, 2);
        start("n2", PLAIN, 1);
        start("n3", PLAIN, 1);

        assertRefused("n1", FEE, new WithFee.Deposit(5, 0), "fee");

        assertAllHave(0);
    }

    @Test
    void removedTypeIsReplacedByASnapshotAndRefusedOnceAMajorityLacksIt() {
        begin(GIFT, new WithGift.GiftDeposit());

        restart("n3", PLAIN, 2);
        restart("n2", PLAIN, 2);

        assertRefused("n1", GIFT, new WithGift.GiftDeposit(), "GiftDeposit", "[n2, n3]");
        roll(PLAIN, 2);
        awaitVersion(2);
        restartAll(PLAIN, 2);
        assertAllHave(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneMemberWithoutATypeDoesNotDisableItAndKeepsUp(boolean leads) {
        begin(GIFT, new WithGift.Deposit(100));
        RaftNode upgraded = restart("n3", PLAIN, 2);
        cluster.awaitLeaderOtherThan("n3");
        if (leads) {
            cluster.get(cluster.leader().administration().transferLeadership(upgraded.id()));
        }

        for (int i = 1; i <= 3; i++) {
            assertThat(propose("n1", GIFT, new WithGift.GiftDeposit())).isEqualTo(100 + 7 * i);
        }
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));

        assertAllHave(121);
        roll(PLAIN, 2);
        awaitVersion(2);
        assertAllHave(121);
    }

    @Test
    void typeThatIsRemovedWithoutANewVersionStopsOnlyThatMemberUntilItsRollback() {
        begin(GIFT, new WithGift.Deposit(100));
        RaftNode changed = restart("n3", PLAIN, 1);

        propose("n1", GIFT, new WithGift.GiftDeposit());

        assertStopped(changed, "Gift");
        restart("n3", GIFT, 1);
        assertAllHave(107);
    }

    @Test
    void withoutASourceARemovedTypeStopsTheNodesAndTheOldVersionRuns() {
        settings = builder -> builder.checkpointTimeout(Duration.ZERO);
        begin(GIFT, new WithGift.GiftDeposit());

        restartAll(PLAIN, 2);

        assertStopped(cluster.node("n1"), "Gift");
        restartAll(GIFT, 1);
        assertAllHave(7);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void missingFieldRefusesTheStart(int declared) {
        begin(FEE, new WithFee.Deposit(100, 10));

        assertThatThrownBy(() -> restart("n3", PLAIN, declared))
                .hasMessageContainingAll("lacks the field Deposit.fee", "@JsonIgnoreProperties");
    }

    @Test
    void aliasIsDroppedWithoutADeclaration() {
        begin(ALIASED, new Aliased.Deposit(100));

        roll(RENAMED, 2);

        assertAllHave(100);
    }

    @Test
    void membersBehindARemovedFieldGetASnapshot() {
        begin(FEE, new WithFee.Deposit(100, 10));

        roll(REDUCED, 2);
        join(REDUCED, 2);

        assertAllHave(90);
        assertThat(balance("n4")).isEqualTo(90);
    }

    @Test
    void newMemberSkipsARemovalAndAnAdditionThatTogetherLookLikeARename() {
        begin(FEE, new WithFee.Deposit(100, 10));
        roll(REDUCED, 2);
        roll(TIP, 3);

        join(TIP, 3);

        assertThat(balance("n4")).isEqualTo(90);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void unusedFieldIsRemovedWithoutASource(int members) {
        ids = IDS.subList(0, members);
        begin(TIP, new WithTip.Deposit(100, 10));

        restartAll(REDUCED, 2);
        restartAll(PLAIN, 3);

        awaitVersion(3);
        assertAllHave(100);
    }

    @Test
    void nodeTakesTheSnapshotThatTheNextVersionNeeds() {
        ids = List.of("n1");
        begin(FEE, new WithFee.Deposit(100, 10));

        roll(FEE, 2);
        roll(REDUCED, 3);

        assertAllHave(90);
    }

    @Test
    void nodeWithoutThatSnapshotStopsAndThePreviousVersionMendsIt() {
        ids = List.of("n1");
        settings = builder -> builder.snapshotPolicy(since -> false);
        begin(FEE, new WithFee.Deposit(100, 10));
        roll(FEE, 2);
        settings = builder -> builder;

        assertStopped(restart("n1", REDUCED, 3), "fee");

        roll(FEE, 2);
        cluster.get(cluster.node("n1").snapshot());
        roll(REDUCED, 3);
        assertAllHave(90);
    }

    @Test
    void shapesAreRecordedAlthoughTheyAreLongerThanACommandMayBe() {
        settings = builder -> builder.config(
                RaftConfig.DEFAULTS.toBuilder().maxCommandBytes(64).build());
        begin(GIFT, new WithGift.GiftDeposit());

        assertThatThrownBy(() -> restart("n3", RENAMED, 2)).hasMessageContaining("cents");
    }

    @Test
    void checkInsideApplyAcceptsACommittedFraction() {
        Codec<Long> codec = JsonCodec.of(Long.class);
        cluster.start(
                "n1",
                builder -> builder.members(List.of(VirtualCluster.endpoint("n1")))
                        .stateMachine(new Text() {
                            @Override
                            public Bytes apply(ApplyContext context, Bytes command) {
                                return Bytes.utf8(codec.check(command) + " " + codec.decode(command));
                            }
                        }));
        cluster.awaitLeaderOtherThan("none");

        assertThat(cluster.text(cluster.leader().propose(Bytes.utf8("5.99")))).isEqualTo("0 5");
    }

    @Test
    void newListThatDefaultsToEmptyPassesDuringTheUpgrade() {
        record Plain(long amount) {}
        record Tagged(long amount, @Since(2) List<String> tags) {
            Tagged {
                tags = tags == null ? List.of() : tags;
            }
        }
        Version<Tagged> tagged = new Version<>(Tagged.class, Tagged::amount);
        startAll(new Version<>(Plain.class, Plain::amount), 1);
        restart("n1", tagged, 2);

        propose("n1", tagged, new Tagged(5, List.of()));

        assertAllHave(5);
    }
}
