package io.raftkit.consensus;

import static io.raftkit.consensus.Given.request;
import static io.raftkit.consensus.TestCore.N1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.RequestId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which responses confirm which reads (diss. 6.4). */
class ReadRoundsTest {
    private static final RequestId A = request("n1", "a");
    private static final RequestId B = request("n1", "b");
    private static final RequestId C = request("n2", "c");

    private final ReadRounds rounds = new ReadRounds();
    private final Outbox outbox = new Outbox(N1, 0, 0);

    private List<Effect> confirmed(long round) {
        rounds.confirmed(round, outbox);
        return outbox.take();
    }

    private void begin(long index, RequestId... requests) {
        rounds.add(List.of(requests));
        rounds.begin(index, 0);
    }

    /** Earlier rounds began before the read arrived. */
    @Test
    void aReadIsAnsweredByItsOwnRoundOrALaterOne() {
        begin(5, A);
        begin(7, B, C);
        assertThat(confirmed(0)).isEmpty();
        assertThat(confirmed(1)).containsExactly(new Effect.ReadReady(List.of(A), 5));
        assertThat(confirmed(1)).as("again").isEmpty();
        assertThat(confirmed(3)).containsExactly(new Effect.ReadReady(List.of(B, C), 7));
    }

    @Test
    void eachReadIsAnsweredForTheIndexThatWasCommittedWhenItsRoundBegan() {
        begin(5, A);
        begin(7, B);
        assertThat(confirmed(2))
                .containsExactly(new Effect.ReadReady(List.of(A), 5), new Effect.ReadReady(List.of(B), 7));
    }

    /** A late response to a reused number would confirm the wrong reads. */
    @Test
    void everyRoundHasANumberOfItsOwn() {
        assertThat(rounds.round()).isZero();
        begin(5, A);
        assertThat(rounds.round()).isEqualTo(1);
        rounds.takeAll();
        assertThat(rounds.round()).isEqualTo(1);
        begin(5, B);
        assertThat(rounds.round()).isEqualTo(2);
        assertThat(confirmed(1)).isEmpty();
    }

    /** Until the leader knows the latest commit index, its reads belong to no round. */
    @Test
    void readsBeforeTheirRoundAreNotConfirmedByAnother() {
        rounds.add(List.of(A, B));
        rounds.add(List.of(C));
        assertThat(confirmed(9)).isEmpty();
        rounds.begin(5, 0);
        assertThat(confirmed(1)).containsExactly(new Effect.ReadReady(List.of(A, B, C), 5));
        assertThat(rounds.isDue(Long.MAX_VALUE)).as("once").isFalse();
    }

    /** Each read is returned once and is not answered later. */
    @Test
    void pendingReadsAreReturnedOnce() {
        begin(5, A);
        begin(5, B);
        rounds.add(List.of(C));
        confirmed(1);
        assertThat(rounds.takeAll()).containsExactly(B, C);
        assertThat(rounds.takeAll()).isEmpty();
        assertThat(confirmed(2)).isEmpty();
        assertThat(rounds.isDue(Long.MAX_VALUE)).isFalse();
    }

    @Test
    void allMembersAreAskedOnceWhenARoundIsNotConfirmedInTime() {
        rounds.add(List.of(A));
        rounds.begin(5, 100);
        long late = 100 + ReadRounds.ASK_ALL_AFTER_NANOS;
        assertThat(rounds.isOverdue(late - 1)).isFalse();
        assertThat(rounds.isOverdue(late)).isTrue();
        rounds.askedAll();
        assertThat(rounds.isOverdue(late)).isFalse();
        assertThat(rounds.deadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aRoundBeginsAtOnceUnlessAnotherIsPending() {
        assertThat(rounds.isDue(100)).as("without reads").isFalse();
        assertThat(rounds.deadline()).isEqualTo(Long.MAX_VALUE);
        rounds.add(List.of(A));
        assertThat(rounds.isDue(100)).isTrue();
        rounds.begin(5, 100);
        assertThat(rounds.deadline()).isEqualTo(100 + ReadRounds.ASK_ALL_AFTER_NANOS);

        rounds.add(List.of(B));
        long later = 100 + ReadRounds.MIN_INTERVAL_NANOS;
        assertThat(rounds.deadline()).isEqualTo(later);
        assertThat(rounds.isDue(later - 1)).isFalse();
        assertThat(rounds.isDue(later)).isTrue();
        confirmed(1);
        assertThat(rounds.isDue(101)).as("the round before it has ended").isTrue();
    }
}
