package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.Version;
import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first commands of a node that has started with a new version. */
class FirstCommandsTest extends DepositVersions {
    private static final Bytes GIFT_DEPOSIT = GIFT.protocol().commands().encode(new WithGift.GiftDeposit());

    private RaftNode startToLead(Version<?> version, int declared) {
        RaftNode node = start("n1", version, declared);
        while (!node.status().isLeader()) {
            cluster.loop.step();
        }
        return node;
    }

    private void beginAloneAndStop() {
        ids = List.of("n1");
        begin(PLAIN, new Plain.Deposit(100));
        cluster.stop("n1");
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "3, 1", "3, 2"})
    void loneNodeTakesNewCommandsAtOnceAndInOrder(int levelBefore, int declared) {
        features = levelBefore;
        beginAloneAndStop();
        features = Levels.NEWEST;

        RaftNode node = startToLead(GIFT, declared);
        var answers = List.of(node.propose(GIFT_DEPOSIT), node.propose(GIFT_DEPOSIT));
        cluster.pass(VirtualCluster.HEARTBEAT.multipliedBy(2));

        assertThat(answers).allMatch(CompletableFuture::isDone);
        assertThat(answers).map(each -> GIFT.protocol().result(each.join())).containsExactly(107L, 114L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void loneNodeAppliesItsFirstCommandWithItsNewVersion(int level) {
        features = level;
        settings = builder -> builder.stateMachine(new Text() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                return Bytes.utf8("version " + context.applicationVersion());
            }
        });
        ids = List.of("n1");
        startAll(PLAIN, 1);
        cluster.stop("n1");

        RaftNode node = startToLead(PLAIN, 2);

        assertThat(cluster.text(node.propose(Bytes.EMPTY))).isEqualTo("version 2");
    }

    @Test
    void waitingCommandsAreLimitedAndFailWithTheirNode() {
        beginAloneAndStop();
        RaftNode node = start("n1", GIFT, 2);
        Bytes large = Bytes.wrap(new byte[RaftConfig.DEFAULTS.maxCommandBytes()]);

        var answers = Stream.generate(() -> node.propose(large))
                .limit(RaftConfig.DEFAULTS.maxPendingBytes() / large.length() + 1)
                .toList();
        cluster.stop("n1");

        assertThatThrownBy(() -> cluster.get(answers.get(0))).hasCauseInstanceOf(NodeStoppedException.class);
        assertThatThrownBy(() -> cluster.get(answers.get(answers.size() - 1)))
                .hasCauseInstanceOf(OverloadedException.class);
    }

    @Test
    void clusterThatGetsShapesAndANewVersionTogetherRefusesNothing() {
        features = Levels.REVISED_RULES;
        begin(PLAIN, new Plain.Deposit(100));
        features = Levels.NEWEST;
        settings = builder -> builder.holdVersion(true);
        ids.forEach(cluster::stop);

        ids.forEach(id -> start(id, PLAIN, 2));
        awaitVersion(1);

        cluster.get(cluster.leader().propose(PLAIN.protocol().commands().encode(new Plain.Deposit(1))));
        assertAllHave(101);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void memberThatWaitsForASnapshotLetsNoAdditionPass(int levelBefore) {
        features = levelBefore;
        begin(TIP, new WithTip.Deposit(100, 10));
        features = Levels.NEWEST;
        roll(REDUCED, 2);
        settings = builder -> builder.transport(cluster.losing("n4", Message.RequestState.class::isInstance));

        RaftNode node = start("n4", GIFT, 2);
        cluster.await(() -> node.status().configuration().isVoter(node.id()));

        assertThatThrownBy(() -> cluster.get(node.propose(GIFT_DEPOSIT))).hasCauseInstanceOf(NotLeaderException.class);
        assertAllHave(100);
    }

    @Test
    void confirmationRightAfterTheStartTakesEffect() {
        settings = builder -> builder.holdVersion(true);
        beginAloneAndStop();
        RaftNode node = startToLead(GIFT, 1);

        cluster.get(node.confirmVersion(1));

        cluster.get(node.propose(GIFT_DEPOSIT));
        assertAllHave(107);
    }
}
