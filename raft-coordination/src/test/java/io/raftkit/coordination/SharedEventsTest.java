package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SharedEventsTest {
    private record Sent(long index, CompletableFuture<List<Published>> answer) {}

    private final List<Sent> sent = new ArrayList<>();
    private LongFunction<CompletableFuture<List<Published>>> server = index -> new CompletableFuture<>();
    private final SharedEvents shared = new SharedEvents(new RaftAccess() {
        @Override
        public CompletableFuture<List<Published>> events(long index) {
            Sent request = new Sent(index, server.apply(index));
            sent.add(request);
            return request.answer();
        }

        @Override
        public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
            throw new AssertionError("only subscriptions read");
        }

        @Override
        public SessionLink sessions() {
            throw new AssertionError("only subscriptions wait");
        }
    });

    private static List<Published> at(long... indexes) {
        return LongStream.of(indexes)
                .mapToObj(index -> new Published(index, List.of(Bytes.EMPTY)))
                .toList();
    }

    private CompletableFuture<List<Published>> request(long index) {
        return sent.stream()
                .filter(each -> each.index() == index && !each.answer().isDone())
                .findFirst()
                .orElseThrow()
                .answer();
    }

    private List<Long> pending() {
        return sent.stream()
                .filter(each -> !each.answer().isDone())
                .map(Sent::index)
                .toList();
    }

    private void follow(long index) {
        var unused = shared.events(index)
                .thenAccept(
                        published -> follow(published.get(published.size() - 1).index()));
    }

    @Test
    void eachWaiterGetsTheEventsAfterItsOwnIndex() {
        var first = shared.events(5);
        var second = shared.events(7);
        var third = shared.events(8);
        assertThat(pending()).containsExactly(5L);

        request(5).complete(at(6, 7, 8));

        assertThat(first).isCompletedWithValue(at(6, 7, 8));
        assertThat(second).isCompletedWithValue(at(8));
        request(8).complete(at(9));
        assertThat(third).isCompletedWithValue(at(9));
    }

    @Test
    void subscriptionsThatCatchUpShareARequestThatHoldsUpNoOther() {
        follow(10);
        follow(3);
        follow(4);
        request(10).complete(at(11));
        assertThat(pending()).containsExactly(3L, 11L);

        request(3).complete(at(5, 10, 11));
        assertThat(pending()).containsExactly(11L);
    }

    @Test
    void requestsMergeAlthoughEachAnswerHasNewerEvents() {
        follow(10);
        follow(9);
        request(10).complete(at(11));
        request(9).complete(at(10, 11, 12));
        request(11).complete(at(12, 13));
        assertThat(pending()).containsExactly(13L);
    }

    static Stream<RuntimeException> gapsUpTo7() {
        return Stream.of(new EventsDroppedException(5, 7), new ResultTooLongException("too long", 7));
    }

    @ParameterizedTest
    @MethodSource("gapsUpTo7")
    void gapFailsOnlyTheWaitersBeforeItsEnd(RuntimeException gap) {
        var first = shared.events(5);
        var second = shared.events(6);
        var third = shared.events(7);

        request(5).completeExceptionally(gap);
        request(7).complete(at(8));

        assertThat(List.of(first, second)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(third).isCompletedWithValue(at(8));
    }

    /** {@link GrantWatch} counts these failures. */
    @Test
    void otherFailuresReachAllWaiters() {
        var waiters = List.of(shared.events(5), shared.events(7));
        request(5).completeExceptionally(new UnreachableException("the node hangs"));
        assertThat(waiters).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(pending()).isEmpty();
    }

    /** The second call stands for another thread, whose listener must not run on the thread of the first. */
    @Test
    void nobodyJoinsARequestThatIsAnsweredOnTheThreadOfItsSender() {
        List<CompletableFuture<List<Published>>> meanwhile = new ArrayList<>();
        server = index -> {
            server = next -> new CompletableFuture<>();
            meanwhile.add(shared.events(5));
            return CompletableFuture.completedFuture(at(6));
        };

        assertThat(shared.events(5)).isCompletedWithValue(at(6));

        assertThat(meanwhile.get(0)).isNotDone();
        request(5).complete(at(6));
        assertThat(meanwhile.get(0)).isCompletedWithValue(at(6));
    }

    @Test
    void waiterThatIsCancelledDuringADeliveryLeavesNoRequest() {
        var first = shared.events(5);
        var second = shared.events(7);
        var unused = first.thenRun(() -> second.cancel(false));
        request(5).complete(at(6));
        assertThat(pending()).isEmpty();
    }
}
