package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.runtime.request.CancellationScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each command or query names the milliseconds that it takes at the leader. */
@Tag("full")
class BusyStateMachineTest {
    private static final Bytes TIMER = taking(7);
    private static final int ROWS = 500;

    private final BusyLeader busy = new BusyLeader();
    private final VirtualCluster cluster = busy.cluster;
    private final RaftNode leader = busy.start(id -> id.equals("n1") ? new Slow() : new Echo());
    private final long term = leader.status().term();
    private int queries;
    private boolean hasTimer;

    private final class Slow extends Echo {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            hasTimer &= !command.equals(TIMER);
            return work(command);
        }

        @Override
        public Optional<TimedCommand<Bytes>> nextTimer() {
            return hasTimer ? Optional.of(new TimedCommand<>(0, TIMER)) : Optional.empty();
        }

        @Override
        public Bytes query(Bytes query) {
            queries++;
            return work(query);
        }

        private Bytes work(Bytes request) {
            cluster.pass(Duration.ofMillis(Long.parseLong(request.toUtf8())));
            return request;
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Bytes taking(int millis) {
        return Bytes.utf8(String.valueOf(millis));
    }

    private List<CompletableFuture<Bytes>> burst(int count, int millis) {
        return Stream.generate(() -> leader.query(taking(millis))).limit(count).toList();
    }

    private void after(long millis, Runnable task) {
        cluster.loop.schedule(Duration.ofMillis(millis).toNanos(), task);
    }

    /** Calls {@code request} with the time, every {@code step} milliseconds. The list grows as time passes. */
    private <T> List<T> every(int step, int until, IntFunction<T> request) {
        List<T> results = new ArrayList<>();
        IntStream.range(0, until / step)
                .map(i -> i * step)
                .forEach(at -> after(at, () -> results.add(request.apply(at))));
        return results;
    }

    private Function<Bytes, CompletableFuture<Bytes>> sender(String kind, String id) {
        RaftNode node = cluster.node(id);
        Session session = cluster.get(Session.open(node));
        return switch (kind) {
            case "query" -> node::query;
            case "propose" -> node::propose;
            default -> session::propose;
        };
    }

    private long elections() {
        cluster.pass(Duration.ofSeconds(30));
        return leader.status().term() - term;
    }

    @Test
    void aSlowQueryCausesNoElectionAndNoRefusalOfThoseBehindIt() {
        CompletableFuture<Bytes> slow = leader.query(taking(6000));
        List<CompletableFuture<Bytes>> quick = burst(1000, 1);

        assertThat(elections()).isZero();
        assertThat(slow).isCompleted();
        assertThat(quick).allSatisfy(each -> assertThat(each).isCompleted());
    }

    @Test
    void aQueryBeyondItsDeadlineCausesAHandoverAndExpiredOnesAreNotBegun() {
        List<CompletableFuture<Bytes>> late = burst(2, 12_000);

        assertThat(elections()).isOne();
        assertThat(queries).isOne();
        assertThat(late)
                .map(each -> BusyLeader.failureOf(each) instanceof ReadTimeoutException e && e.wasBegun())
                .containsExactly(true, false);
    }

    @Test
    void aHungCommandCausesAHandover() {
        var _ = leader.propose(taking(2000));
        assertThat(elections()).isOne();
    }

    @Test
    void aHungCallbackOfASlowQueryCausesAHandover() {
        var _ = leader.query(taking(3000)).thenRun(() -> cluster.pass(Duration.ofSeconds(2)));
        assertThat(elections()).isOne();
    }

    @Test
    void aBurstTakesTurnsWithWritesAndItsExcessIsRefusedEarly() {
        List<CompletableFuture<Bytes>> burst = burst(500, 100);
        CompletableFuture<Integer> writtenAfter =
                burst.get(0).thenCompose(first -> leader.propose(taking(0))).thenApply(done -> queries);
        CompletableFuture<Integer> refusedAfter = burst.get(499).handle((answer, failure) -> queries);

        assertThat(elections()).isZero();
        assertThat(writtenAfter.join()).isLessThan(4);
        assertThat(refusedAfter.join()).isBetween(20, 22);
        assertThat(queries).isBetween(70, 100);
        assertThat(burst).filteredOn(BusyLeader::isRefused).hasSize(500 - queries);
    }

    @Test
    void queriesThatWereGivenUpAreNotBegun() {
        CancellationScope caller = new CancellationScope();
        List<CompletableFuture<Bytes>> cancelled = burst(20, 100);
        List<CompletableFuture<Bytes>> left = caller.call(() -> burst(20, 100));
        var _ = cancelled.get(2).thenRun(() -> {
            cancelled.forEach(each -> each.cancel(false));
            caller.leave();
        });

        assertThat(elections()).isZero();
        assertThat(queries).isEqualTo(3);
        assertThat(left).allMatch(BusyLeader::isRefused);
    }

    @ParameterizedTest
    @CsvSource({"query, n1", "propose, n1", "propose, n2", "session, n1", "session, n2"})
    void tenTimesTheCapacityIsRefusedAndOverSoonAfterwards(String kind, String id) {
        var send = sender(kind, id);
        var sent = every(5, 20_000, at -> send.apply(taking(50)));
        CompletableFuture<Boolean> isOver = new CompletableFuture<>();
        after(25_000, () -> isOver.complete(sent.stream().allMatch(CompletableFuture::isDone)));

        assertThat(elections()).isZero();
        assertThat(isOver).isCompletedWithValue(true);
        assertThat(sent)
                .filteredOn(each -> !(BusyLeader.failureOf(each) instanceof OverloadedException))
                .hasSizeBetween(390, 500)
                .noneMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(cluster.get(send.apply(taking(50)))).isEqualTo(taking(50));
    }

    @Test
    void aSessionWithDeadlinesIsServedAtTheCapacityAndReportsAnOverload() {
        Session session = cluster.get(Session.open(leader));
        var sent = every(10, 40_000, at -> session.propose(taking(20), Duration.ofSeconds(5)));

        cluster.pass(Duration.ofSeconds(50));

        assertThat(sent.subList(2000, 4000).stream().filter(each -> !each.isCompletedExceptionally()))
                .hasSizeGreaterThan(900);
        assertThat(sent).noneMatch(each -> BusyLeader.failureOf(each) instanceof NotLeaderException);
    }

    /** The rows that all imports have pending take 8 s, less than {@code requestTimeout}. */
    @ParameterizedTest
    @CsvSource({"n1, 1, 1", "n2, 1, 1", "n1, 1, 20", "n1, 2, 10"})
    void importsThatLimitTheirPendingCommandsLoseNone(String id, int imports, int millisToRead) {
        List<List<CompletableFuture<Bytes>>> answers = new ArrayList<>();
        for (int i = 0; i < imports; i++) {
            var send = sender("session", id);
            List<CompletableFuture<Bytes>> sent = new ArrayList<>();
            answers.add(sent);
            after(1000 + 2000L * i, () -> importRows(send, 200 / imports, millisToRead, sent));
        }
        cluster.pass(Duration.ofSeconds(20));

        assertThat(elections()).isZero();
        assertThat(answers).allSatisfy(sent -> {
            assertThat(sent.stream()
                            .filter(CompletableFuture::isCompletedExceptionally)
                            .count())
                    .isZero();
            assertThat(sent).hasSize(ROWS).allMatch(CompletableFuture::isDone);
        });
    }

    private void importRows(
            Function<Bytes, CompletableFuture<Bytes>> send,
            int window,
            int millis,
            List<CompletableFuture<Bytes>> sent) {
        sent.add(send.apply(taking(40)));
        if (sent.size() < ROWS) {
            CompletableFuture<?> room =
                    sent.size() < window ? CompletableFuture.completedFuture(true) : sent.get(sent.size() - window);
            var _ = room.whenComplete((result, failure) -> after(millis, () -> importRows(send, window, millis, sent)));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 600", "6000, 512"})
    void aBurstOfOpeningsPassesUnlessItWaitsForLong(int millis, int opened) {
        var _ = leader.query(taking(millis), Consistency.LOCAL);
        List<CompletableFuture<Session>> openings =
                Stream.generate(() -> Session.open(leader)).limit(600).toList();
        cluster.await(() -> openings.stream().allMatch(CompletableFuture::isDone));

        assertThat(openings)
                .filteredOn(each -> !BusyLeader.isRefused(each))
                .hasSize(opened)
                .noneMatch(CompletableFuture::isCompletedExceptionally);
        cluster.get(Session.open(leader)).close();
    }

    @Test
    void openingsThatWaitAreBounded() {
        List<CompletableFuture<Session>> openings =
                Stream.generate(() -> Session.open(leader)).limit(512 + 20_000).toList();

        assertThat(openings).noneMatch(CompletableFuture::isDone);
        assertThat(BusyLeader.isRefused(Session.open(leader))).isTrue();
    }

    @Test
    void slowQueriesBehindQuickOnesAreTimedOneByOne() {
        var _ = burst(2, 0);
        List<CompletableFuture<Bytes>> slow = burst(2, 7000);

        assertThat(elections()).isZero();
        assertThat(slow.get(0)).isCompleted();
    }

    @Test
    void aFewSlowQueriesCauseNoRefusalOfTheQuickOnesBehindThem() {
        var _ = burst(6, 300);
        var quick = burst(200, 0);

        assertThat(elections()).isZero();
        assertThat(quick).allSatisfy(each -> assertThat(each).isCompleted());
    }

    @ParameterizedTest
    @CsvSource({"propose, n1", "propose, n2", "session, n1"})
    void aSlowStartCausesNoRefusalAndKeepsTheOrder(String kind, String id) {
        var send = sender(kind, id);
        List<Integer> applied = new ArrayList<>();
        var _ = every(5, 2000, at -> send.apply(taking(at < 70 ? 100 : 0)).thenRun(() -> applied.add(at)));

        assertThat(elections()).isZero();
        assertThat(applied).hasSize(400).isSorted();
    }

    @Test
    void aReplayIsNoOverload() {
        BusyLeader lone = new BusyLeader();
        try (VirtualCluster alone = lone.cluster) {
            RaftNode first = lone.startAlone(new Echo());
            IntStream.range(0, 600)
                    .mapToObj(i -> first.propose(taking(i < 200 ? 30 : 0)))
                    .toList()
                    .forEach(alone::get);
            alone.stop("n1");
            CompletableFuture<CompletableFuture<Bytes>> early = new CompletableFuture<>();
            var _ = lone.startAlone(new Echo() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    if (context.index() == 120) {
                        early.complete(alone.node("n1").propose(taking(0)));
                    }
                    alone.pass(Duration.ofMillis(Long.parseLong(command.toUtf8())));
                    return command;
                }
            });

            assertThat(alone.get(alone.get(early))).isEqualTo(taking(0));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 25})
    void anOverloadOfCommandsLeavesSessionsSure(int step) {
        var sessions = every(500, 3500, at -> Session.open(cluster.node("n2"), Duration.ofSeconds(10)));
        cluster.pass(Duration.ofSeconds(4));
        var _ = every(step, 20_000, at -> leader.propose(taking(50)));
        var areSure = every(
                100,
                25_000,
                at -> sessions.stream()
                        .noneMatch(each -> each.join().remaining().isZero()));

        assertThat(elections()).isZero();
        assertThat(areSure).containsOnly(true);
    }

    @Test
    void quickCommandsAmongSlowOnesDoNotLiftTheLimit() {
        Random random = new Random(1);
        var waits = every(3, 25_000, at -> {
            long begun = cluster.loop.nanoTime();
            return leader.propose(taking(random.nextBoolean() ? 50 : 0))
                    .handle((result, failure) -> at < 12_000 ? 0 : cluster.loop.nanoTime() - begun);
        });

        assertThat(elections()).isZero();
        assertThat(Duration.ofNanos(waits.stream().mapToLong(cluster::get).max().orElseThrow()))
                .isLessThan(Duration.ofSeconds(3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"query", "propose"})
    void refusingManyRequestsAtOnceCausesNoElection(String kind) {
        var send = sender(kind, "n1");
        var sent = every(
                2,
                1400,
                at -> send.apply(taking(50)).whenComplete((result, failure) -> cluster.pass(Duration.ofMillis(5))));

        assertThat(elections()).isZero();
        assertThat(sent).filteredOn(BusyLeader::isRefused).hasSizeGreaterThan(300);
    }

    @Test
    void timersPassAnOverload() {
        var _ = every(5, 20_000, at -> leader.propose(taking(50)));
        List<Long> lastIndexes = new ArrayList<>();
        after(2_500, () -> {
            hasTimer = true;
            lastIndexes.add(leader.status().lastIndex());
        });
        after(3_000, () -> lastIndexes.add(leader.status().lastIndex())); // all other commands are refused meanwhile

        assertThat(elections()).isZero();
        assertThat(lastIndexes.get(1) - lastIndexes.get(0)).isOne();
        assertThat(hasTimer).isFalse();
    }

    /** A client neither repeats a query that was refused for an overload, nor leaves the server for it. */
    @Test
    void aStateMachineThatHangsInAnOverloadDoesNotCountAsBusyForGood() {
        var _ = List.of(burst(30, 100), burst(1, 25_000), burst(200, 100));
        List<CompletableFuture<Bytes>> late = new ArrayList<>();
        after(15_000, () -> late.addAll(burst(3, 0)));

        assertThat(elections()).isOne();
        assertThat(late).hasSize(3).noneMatch(BusyLeader::isRefused);
    }
}
