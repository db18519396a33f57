package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.runtime.request.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each command or query names the milliseconds that it takes at the leader. */
class BusyStateMachineTest {
    private final BusyLeader busy = new BusyLeader();
    private final VirtualCluster cluster = busy.cluster;
    private final RaftNode leader = busy.start(id -> id.equals("n1") ? new Slow() : new Echo());
    private final long term = leader.status().term();
    private int queries;

    private final class Slow extends Echo {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return work(command);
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
        var unused = leader.propose(taking(2000));
        assertThat(elections()).isOne();
    }

    @Test
    void aHungCallbackOfASlowQueryCausesAHandover() {
        var unused = leader.query(taking(3000)).thenRun(() -> cluster.pass(Duration.ofSeconds(2)));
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
        assertThat(refusedAfter.join()).isLessThan(10);
        assertThat(queries).isBetween(70, 100);
        assertThat(burst).filteredOn(BusyLeader::isRefused).hasSize(500 - queries);
    }

    @Test
    void queriesThatWereGivenUpAreNotBegun() {
        Caller caller = new Caller();
        List<CompletableFuture<Bytes>> cancelled = burst(20, 100);
        List<CompletableFuture<Bytes>> left = caller.call(() -> burst(20, 100));
        var unused = cancelled.get(2).thenRun(() -> {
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
        RaftNode node = cluster.node(id);
        Session session = cluster.get(Session.open(node));
        Function<Bytes, CompletableFuture<Bytes>> send = switch (kind) {
            case "query" -> node::query;
            case "propose" -> node::propose;
            default -> session::propose;
        };
        List<CompletableFuture<Bytes>> sent = new ArrayList<>();
        for (int millis = 0; millis < 20_000; millis += 5) {
            after(millis, () -> sent.add(send.apply(taking(50))));
        }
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

    @ParameterizedTest
    @CsvSource({"0, 600", "6000, 512"})
    void aBurstOfOpeningsPassesUnlessItWaitsForLong(int millis, int opened) {
        var unused = leader.query(taking(millis), Consistency.LOCAL);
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
    void slowQueriesBehindQuickOnesAreTimedOneByOne() {
        var unused = burst(2, 0);
        List<CompletableFuture<Bytes>> slow = burst(2, 7000);

        assertThat(elections()).isZero();
        assertThat(slow.get(0)).isCompleted();
    }
}
