package io.raftkit.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An event such as {@code a7} has the prefix {@code a} and the index 7. A read of the state has the index 20. */
class EventDispatcherTest {
    private record Sent(long index, List<Bytes> prefixes, CompletableFuture<List<Published>> answer) {}

    private final VirtualLoop loop = new VirtualLoop();
    private final List<Sent> sent = new ArrayList<>();
    private LongFunction<CompletableFuture<List<Published>>> server = index -> new CompletableFuture<>();
    private final EventDispatcher dispatcher = new EventDispatcher(
            new VirtualLink(loop, Duration.ofSeconds(10)) {
                @Override
                public CompletableFuture<Applied> applyRequest(Bytes request) {
                    throw new AssertionError("events need no session");
                }

                @Override
                public void deliver(Runnable task) {
                    loop.execute(task);
                }
            },
            (index, prefixes) -> {
                Sent request = new Sent(index, prefixes, server.apply(index));
                sent.add(request);
                return request.answer();
            });

    private Subscription subscribe(String prefix, long index, Consumer<String> seen) {
        Subscription subscription = new Subscription(
                dispatcher,
                new Subscription.Subscriber(
                        () -> CompletableFuture.completedFuture(new Applied(20, Bytes.EMPTY)),
                        List.of(Bytes.utf8(prefix)),
                        state -> seen.accept("state"),
                        event -> seen.accept(event.toUtf8()),
                        () -> seen.accept("retry")));
        subscription.followAfter(index);
        return subscription;
    }

    private List<String> follow(String prefix, long index) {
        List<String> seen = new ArrayList<>();
        var _ = subscribe(prefix, index, seen::add);
        return seen;
    }

    private static List<Published> events(String... events) {
        return Stream.of(events)
                .map(event -> new Published(Long.parseLong(event.substring(1)), List.of(Bytes.utf8(event))))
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

    @Test
    void eachSubscriberGetsTheEventsWithItsPrefixAfterItsOwnIndex() {
        List<String> first = follow("b", 5);
        List<String> second = follow("b", 7);
        List<String> other = follow("d", 5);
        assertThat(pending()).containsExactly(5L);

        request(5).complete(events("b6", "b7", "a8", "c9", "d10", "b11", "e12"));

        assertThat(first).containsExactly("b6", "b7", "b11");
        assertThat(second).containsExactly("b11");
        assertThat(other).containsExactly("d10");
        assertThat(pending()).containsExactly(12L);
    }

    @Test
    void subscriberThatCatchesUpHoldsUpNoOther() {
        List<String> current = follow("a", 10);
        List<String> late = follow("a", 3);
        List<String> later = follow("a", 5);
        request(10).complete(events("a11"));
        assertThat(current).containsExactly("a11");
        assertThat(pending()).containsExactly(3L, 11L);

        request(3).complete(events("a5", "a10"));
        request(10).complete(events("a11", "a12"));

        assertThat(pending()).containsExactly(12L);
        assertThat(current).containsExactly("a11", "a12");
        assertThat(late).containsExactly("a5", "a10", "a11", "a12");
        assertThat(later).containsExactly("a10", "a11", "a12");
    }

    private List<String> prefixes(long index) {
        return sent.stream()
                .filter(each -> each.index() == index && !each.answer().isDone())
                .flatMap(each -> each.prefixes().stream())
                .map(Bytes::toUtf8)
                .toList();
    }

    @Test
    void newPrefixesReplaceARequestAtMostTwiceBeforeItsAnswer() {
        follow("a", 5);
        follow("a", 6);
        assertThat(prefixes(5)).containsExactly("a");
        Subscription leaving = subscribe("b", 6, event -> {});
        assertThat(prefixes(5)).containsExactly("a", "b");
        follow("c", 6);
        follow("d", 6);
        assertThat(prefixes(5)).containsExactly("");
        assertThat(sent).hasSize(3);

        leaving.cancel(false);
        request(5).complete(List.of(new Published(9, List.of())));
        assertThat(prefixes(9)).containsExactly("a", "c", "d");
    }

    @Test
    void cursorThatCatchesUpAsksForAllEventsUntilItHasMerged() {
        List<String> current = follow("a", 10);
        follow("b", 3);
        assertThat(prefixes(3)).containsExactly("");
        request(3).complete(events("a11"));
        assertThat(current).containsExactly("a11");
        assertThat(pending()).containsExactly(11L);
        assertThat(prefixes(11)).containsExactly("a", "b");
    }

    /** The first answer comes inside a callback, so that the cursor of {@code b} passes that of {@code a}. */
    @Test
    void answerForSomePrefixesServesNoOtherCursor() {
        List<String> seen = new ArrayList<>();
        var _ = subscribe("a", 10, event -> {
            if (event.equals("a11")) {
                request(9).complete(events("b12"));
            }
            seen.add(event);
        });
        follow("b", 9);
        request(10).complete(events("a11"));
        assertThat(prefixes(12)).containsExactly("b");

        request(12).complete(events("b14"));
        request(11).complete(events("b12", "a13", "b14"));

        assertThat(seen).containsExactly("a11", "a13");
        assertThat(pending()).containsExactly(14L);
    }

    /** The answer inside the callback stands for another thread. */
    @Test
    void cursorIsNotMergedWhileItDelivers() {
        List<String> seen = new ArrayList<>();
        var _ = subscribe("a", 10, event -> {
            if (event.equals("a11")) {
                request(9).complete(events("a10", "a11", "a12"));
            }
            seen.add(event);
        });
        List<String> late = follow("a", 9);

        request(10).complete(events("a11"));
        request(11).complete(events("a12", "a13"));

        assertThat(seen).containsExactly("a11", "a12", "a13");
        assertThat(late).containsExactly("a10", "a11", "a12", "a13");
        assertThat(pending()).containsExactly(13L);
    }

    static Stream<RuntimeException> gapsUpTo7() {
        return Stream.of(new EventsDroppedException(5, 7), new ResultTooLongException("too long", 7));
    }

    @ParameterizedTest
    @MethodSource("gapsUpTo7")
    void onlySubscribersBeforeTheEndOfAGapReadTheStateAgain(RuntimeException gap) {
        List<List<String>> before = List.of(follow("a", 5), follow("a", 6));
        List<String> after = follow("a", 7);

        request(5).completeExceptionally(gap);
        request(7).complete(events("a8", "a21"));

        assertThat(before).containsOnly(List.of("state", "a21"));
        assertThat(after).containsExactly("a8", "a21");
        assertThat(pending()).containsExactly(21L);
    }

    @Test
    void allSubscribersWithIndexesOfAnotherClusterReadTheStateAgain() {
        List<List<String>> all = List.of(follow("a", 500), follow("a", 600));
        request(500).completeExceptionally(new EventsDroppedException(500, 20));
        assertThat(all).containsOnly(List.of("state"));
        assertThat(pending()).containsExactly(20L);
    }

    @Test
    void requestIsRepeatedAfterATemporaryFailureAndAPause() {
        List<List<String>> all = List.of(follow("a", 5), follow("a", 7));
        request(5).completeExceptionally(new UnreachableException("the node hangs"));
        assertThat(pending()).isEmpty();

        loop.pass(Subscription.RETRY_DELAY);
        request(5).complete(events("a8"));

        assertThat(all).containsOnly(List.of("retry", "a8"));
    }

    @Test
    void lastingFailureEndsTheSubscriptions() {
        Subscription subscription = subscribe("a", 5, event -> {});
        request(5).completeExceptionally(new InvalidRequestException("refused"));
        loop.pass(Duration.ofMinutes(1));
        assertThat(subscription).isCompletedExceptionally();
        assertThat(pending()).isEmpty();
    }

    @Test
    void answerThatIsReadyAtOnceIsNotDeliveredOnTheThreadOfTheCaller() {
        server = index -> index == 5 ? CompletableFuture.completedFuture(events("a6")) : new CompletableFuture<>();
        List<String> seen = follow("a", 5);
        assertThat(seen).isEmpty();
        loop.run();
        assertThat(seen).containsExactly("a6");
    }

    /** The thread that delivers answers may hang, and a lock holder must then learn that it gets no events. */
    @Test
    void refusalIsReportedWithoutTheThreadThatDeliversAnswers() {
        server = index -> CompletableFuture.failedFuture(new UnreachableException("the node hangs"));
        assertThat(follow("a", 5)).containsExactly("retry");
    }

    @Test
    void subscriptionThatEndsDuringADeliveryGetsNoMoreAndLeavesNoRequest() {
        List<String> seen = new ArrayList<>();
        Subscription failing = subscribe("a", 5, event -> {
            seen.add(event);
            throw new IllegalStateException("a bug of the application");
        });
        request(5).complete(events("a6", "a7"));
        assertThat(seen).containsExactly("a6");
        assertThat(failing).isCompletedExceptionally();
        assertThat(pending()).isEmpty();
    }
}
