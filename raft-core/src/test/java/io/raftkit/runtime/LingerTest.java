package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Input;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Batches in the inbox wait for the next requests of clients that were just answered. */
class LingerTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final Duration LINGER = Duration.ofMillis(3);
    private static final Duration SHORT = Duration.ofNanos(600_000);
    private static final Duration STRETCHED = Duration.ofMillis(5);
    private static final Duration MOMENT = Duration.ofNanos(100_000);

    private final VirtualLoop loop = new VirtualLoop();
    private final List<Input> stepped = new ArrayList<>();
    private Inbox inbox = inbox(LINGER);
    private long lastRequest;

    private Inbox inbox(Duration linger) {
        return inbox(linger, linger);
    }

    private Inbox inbox(Duration linger, Duration maxLinger) {
        NodeSettings settings = SingleNode.lingering(linger, maxLinger);
        NodeLoops loops = new NodeLoops(loop, new MemoryNetwork().transport(SELF), settings);
        Inbox created = new Inbox(loops, new Lifecycle(settings), new Measurements(settings), settings);
        created.onWork(() -> stepped.addAll(created.take()));
        return created;
    }

    /** The raft loop runs after each proposal, as if it was spinning. */
    private void propose(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            inbox.offer(new Proposal(new RequestId(SELF, ++lastRequest), Bytes.wrap(new byte[bytes]), false));
            pass(MOMENT);
        }
    }

    private void read(boolean mayUseLease) {
        RequestId id = new RequestId(SELF, ++lastRequest);
        inbox.offer(() -> id, mayUseLease);
        pass(MOMENT);
    }

    private void pass(Duration time) {
        loop.runFor(time.toNanos());
    }

    private List<Integer> batches() {
        return stepped.stream()
                .filter(Input.Propose.class::isInstance)
                .map(input -> ((Input.Propose) input).proposals().size())
                .toList();
    }

    @Test
    void proposalsOfAnsweredClientsFormOneBatch() {
        inbox.answeringProposals(3);
        inbox.answeringProposals(2);
        propose(5, 10);
        assertThat(batches()).containsExactly(5);
    }

    @Test
    void aSingleClientNeverWaits() {
        inbox.answeringProposals(1);
        propose(1, 10);
        assertThat(batches()).containsExactly(1);
    }

    @Test
    void nothingWaitsIfLingerIsZero() {
        inbox = inbox(Duration.ZERO);
        inbox.answeringProposals(3);
        propose(3, 10);
        assertThat(batches()).containsExactly(1, 1, 1);
    }

    @Test
    void laterAnswersDoNotExtendTheWait() {
        inbox.answeringProposals(5);
        propose(2, 10);
        pass(LINGER.dividedBy(2));
        inbox.answeringProposals(5);
        assertThat(batches()).isEmpty();
        pass(LINGER.dividedBy(2));
        assertThat(batches()).containsExactly(2);
    }

    @Test
    void sixteenBatchesDoNotWaitAfterATimeout() {
        inbox.answeringProposals(2);
        propose(1, 10);
        pass(LINGER);
        stepped.clear();
        for (int i = 0; i < 17; i++) {
            inbox.answeringProposals(2);
            propose(2, 10);
        }
        assertThat(batches()).hasSize(33).endsWith(1, 2);
    }

    /** The timer of the first batch ends before the deadline of the second, which then needs its own. */
    @Test
    void aBatchEndsInTimeWhileTheTimerOfAnEarlierOneIsSet() {
        inbox.answeringProposals(2);
        propose(2, 10);
        pass(LINGER.dividedBy(2));
        inbox.answeringProposals(2);
        propose(1, 10);
        pass(LINGER);
        assertThat(batches()).containsExactly(2, 1);
    }

    /** The second period is the first trial. */
    private void beginTrial(Duration maxLinger) {
        inbox = inbox(SHORT, maxLinger);
        inbox.answeringProposals(1);
        propose(1, 10);
        pass(Duration.ofMillis(100));
    }

    private void assertWaitAfter(int answers, long micros) {
        stepped.clear();
        inbox.answeringProposals(answers);
        propose(1, 10);
        pass(Duration.ofNanos(micros * 1000 - 1).minus(MOMENT));
        assertThat(batches()).isEmpty();
        pass(Duration.ofNanos(1));
        assertThat(batches()).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"2, 600", "20, 2000", "200, 5000"})
    void aWaitStretchesWithTheNumberOfAnswers(int answers, long micros) {
        beginTrial(STRETCHED);
        assertWaitAfter(answers, micros);
    }

    @Test
    void aWaitDoesNotStretchAtFirst() {
        inbox = inbox(SHORT, STRETCHED);
        assertWaitAfter(200, 600);
    }

    @Test
    void aWaitDoesNotStretchBeyondItsLimit() {
        beginTrial(SHORT);
        assertWaitAfter(200, 600);
    }

    @Test
    void aShortWaitEndsInTimeAfterAStretchedOne() {
        beginTrial(STRETCHED);
        inbox.answeringProposals(50);
        propose(1, 10);
        for (int i = 1; i < 50; i++) {
            inbox.offer(new Proposal(new RequestId(SELF, ++lastRequest), Bytes.EMPTY, false));
        }
        pass(MOMENT);
        assertWaitAfter(2, 600);
    }

    @Test
    void largeProposalsDoNotWait() {
        inbox.answeringProposals(5);
        propose(2, 64 << 10);
        assertThat(batches()).containsExactly(2);
    }

    @Test
    void otherInputsDoNotWaitBehindProposals() {
        inbox.answeringProposals(5);
        propose(1, 10);
        inbox.persisted(7);
        read(false);
        assertThat(stepped)
                .containsExactly(new Input.Persisted(7), new Input.Read(List.of(new RequestId(SELF, 2)), false));
    }

    @Test
    void readsWaitUntilTheLastAnsweredClientHasJoinedTheirBatch() {
        inbox.answeringReads(3);
        read(false);
        inbox.readJoined();
        pass(MOMENT);
        assertThat(stepped).isEmpty();
        inbox.readJoined();
        pass(MOMENT);
        assertThat(stepped).hasSize(1);
    }

    @Test
    void readsWaitForAThirdOfTheTimeAndLeaseReadsNotAtAll() {
        inbox.answeringReads(3);
        read(false);
        read(true);
        assertThat(stepped).containsExactly(new Input.Read(List.of(new RequestId(SELF, 2)), true));
        pass(LINGER.dividedBy(3));
        assertThat(stepped).hasSize(2);
    }

    @Test
    void aLeaderAwaitsTheClientsWhoseProposalsItHasAnswered() {
        assertThatTwoAnsweredClientsAreAwaited(leader -> leader.propose(Bytes.utf8("a")));
    }

    @Test
    void aLeaderAwaitsTheClientsWhoseReadsItHasAnswered() {
        assertThatTwoAnsweredClientsAreAwaited(leader -> leader.query(Bytes.EMPTY));
    }

    private static void assertThatTwoAnsweredClientsAreAwaited(Function<RaftNode, CompletableFuture<Bytes>> request) {
        Duration instant = MOMENT.dividedBy(10);
        try (VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3")) {
            RaftNode leader = cluster.leader();
            CompletableFuture<?> one = request.apply(leader);
            CompletableFuture<?> both = CompletableFuture.allOf(one, request.apply(leader));
            cluster.pass(instant);
            assertThat(both).isCompleted();

            CompletableFuture<Bytes> first = request.apply(leader);
            cluster.pass(instant);
            assertThat(first).isNotDone();

            CompletableFuture<Bytes> second = request.apply(leader);
            cluster.pass(instant);
            assertThat(first).isCompleted();
            assertThat(second).isCompleted();
        }
    }

    @Test
    void aLingerOutsideItsRangeIsRefused() {
        assertThatThrownBy(() -> RaftNode.builder().linger(Duration.ofSeconds(1)))
                .hasMessage("linger is 1 s but must be from 0 to 10 ms");
        assertThatThrownBy(() -> RaftNode.builder().linger(Duration.ofNanos(-1)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
