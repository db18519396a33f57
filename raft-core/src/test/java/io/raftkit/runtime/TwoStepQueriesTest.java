package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TwoStepQueriesTest {
    private static final Protocol<String, String, String> TEXT = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
    private static final Bytes REPORT = Bytes.utf8("report");

    private final BusyLeader busy = new BusyLeader();
    private final VirtualCluster cluster = busy.cluster;
    private int open;
    private int computed;

    /** Keeps the last command. Answers the empty query in one step. */
    private final class Reporting implements TypedStateMachine<String, String, String> {
        private String last = "old";

        @Override
        public String apply(StateMachine.ApplyContext context, String command) {
            last = command;
            return last;
        }

        @Override
        public String query(String query) {
            return last;
        }

        @Override
        public Optional<QueryCapture<String>> captureQuery(String query) {
            if (query.isEmpty()) {
                return Optional.empty();
            }
            String view = last;
            open++;
            return Optional.of(new QueryCapture<>() {
                @Override
                public String answer() {
                    computed++;
                    if (query.equals("fail")) {
                        throw new ArithmeticException();
                    }
                    return view + " " + query;
                }

                @Override
                public void close() {
                    open--;
                }
            });
        }

        @Override
        public StateMachine.Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    private static final class OldWrapper extends Echo {
        private final StateMachine inner;

        OldWrapper(StateMachine inner) {
            this.inner = inner;
        }

        @Override
        public List<?> wrappedStateMachines() {
            return List.of(inner);
        }

        @Override
        public Bytes query(Bytes query) {
            return inner.query(query);
        }
    }

    private RaftAccess start() {
        busy.areQueryLoopsHeld = true;
        return busy.start(id -> StateMachines.of("first", new Echo()).and("second", TEXT.stateMachine(new Reporting())))
                .machine("second");
    }

    private List<CompletableFuture<Bytes>> reports(RaftAccess access, int count) {
        List<CompletableFuture<Bytes>> reports =
                Stream.generate(() -> access.query(REPORT)).limit(count).toList();
        cluster.pass(VirtualCluster.HEARTBEAT);
        return reports;
    }

    @AfterEach
    void everyCaptureIsClosedOnce() {
        cluster.close();
        busy.releaseQueryLoops();
        assertThat(open).isZero();
    }

    @Test
    void aFutureKeepsOnlyItsOwnResult() {
        RaftNode node = busy.startAlone(TEXT.stateMachine(new Reporting()));
        List<WeakReference<Bytes>> results = new ArrayList<>();
        for (Bytes query : List.of(Bytes.EMPTY, REPORT)) {
            var _ = node.query(query).thenAccept(result -> results.add(new WeakReference<>(result)));
        }
        CompletableFuture<Bytes> ofSameBatch = node.query(REPORT);
        cluster.await(() -> results.size() == 2 && ofSameBatch.isDone());

        System.gc();

        assertThat(results).allMatch(result -> result.refersTo(null));
        assertThat(TEXT.result(ofSameBatch.join())).isEqualTo("old report");
    }

    @Test
    void aTimeSliceKeepsNoResultOfItsEarlierQueries() {
        List<WeakReference<Bytes>> results = new ArrayList<>();
        RaftNode node = busy.startAlone(new Echo() {
            // A query is its duration in milliseconds. The answer is the number of results on the heap.
            @Override
            public Bytes query(Bytes millis) {
                cluster.pass(Duration.ofMillis(Long.parseLong(millis.toUtf8())));
                System.gc();
                results.removeIf(result -> result.refersTo(null));
                Bytes result = Bytes.utf8(Integer.toString(results.size()));
                results.add(new WeakReference<>(result));
                return result;
            }
        });

        List<CompletableFuture<String>> kept = Stream.of("30", "1", "1", "1")
                .map(millis -> node.query(Bytes.utf8(millis)).thenApply(Bytes::toUtf8))
                .toList();

        assertThat(kept).extracting(cluster::get).containsOnly("0");
    }

    @Test
    void answerAndIndexAreThoseOfTheFirstStepWhileCommandsGoOn() {
        RaftAccess access = start();
        long index = cluster.leader().status().lastApplied();
        CompletableFuture<Applied> report = access.read(REPORT, Consistency.LINEARIZABLE);
        cluster.await(() -> open == 1);
        cluster.get(TEXT.client(access).propose("new"));
        assertThat(cluster.get(TEXT.client(access).query(""))).isEqualTo("new");
        busy.releaseQueryLoops();

        assertThat(TEXT.result(cluster.get(report).result())).isEqualTo("old report");
        assertThat(report.join().index()).isEqualTo(index);
        assertThatThrownBy(() -> cluster.get(access.query(Bytes.utf8("fail"))))
                .hasCauseInstanceOf(ArithmeticException.class);
        assertThat(cluster.leader().risks()).isEmpty();
    }

    @Test
    void cancelledQueriesAreNotComputed() {
        List<CompletableFuture<Bytes>> reports = reports(start(), 10);
        reports.subList(0, 9).forEach(each -> each.cancel(false));
        busy.releaseQueryLoops();

        assertThat(reports.get(9)).isCompleted();
        assertThat(computed).isOne();
    }

    @Test
    void aFullPoolRefusesAndAStuckOneIsARisk() {
        RaftAccess access = start();
        List<CompletableFuture<Bytes>> reports = reports(access, 10);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(reports(access, 1)).allMatch(BusyLeader::isRefused);
        cluster.pass(Duration.ofSeconds(2));
        assertThat(reports.subList(4, 10)).allMatch(BusyLeader::isRefused);
        cluster.pass(Duration.ofSeconds(8));

        assertThat(BusyLeader.failureOf(reports.get(0))).isInstanceOf(ReadTimeoutException.class);
        assertThat(cluster.leader().risks().toString()).contains("4 of its 4 threads");
        busy.releaseQueryLoops();
        assertThat(cluster.leader().risks()).isEmpty();
    }

    @Test
    void aQueryThatHasWaitedForAThreadOfItsHostForLongIsNotComputed() {
        List<CompletableFuture<Bytes>> reports = reports(start(), 2);
        cluster.pass(Duration.ofSeconds(3));
        busy.releaseQueryLoops();

        assertThat(reports).allMatch(BusyLeader::isRefused);
    }

    @Test
    void refusingManyQueriesAtOnceCausesNoElection() {
        var refused = reports(start(), 100).stream()
                .skip(4)
                .map(each -> each.whenComplete((answer, failure) -> cluster.pass(Duration.ofMillis(20))))
                .toList();
        cluster.pass(Duration.ofSeconds(6));

        assertThat(refused).allMatch(BusyLeader::isRefused);
        assertThat(cluster.node("n1").status().isLeader()).isTrue();
    }

    @Test
    void closingFailsTheQueriesThatWait() {
        List<CompletableFuture<Bytes>> reports = reports(start(), 10);
        cluster.stop("n1");

        assertThat(reports).allMatch(each -> BusyLeader.failureOf(each) instanceof NodeStoppedException);
    }

    @Test
    void anOldWrapperGetsTheAnswerAndIsReportedIfItHidesCaptures() {
        RaftNode node = busy.start(id -> new OldWrapper(
                StateMachines.of("only", id.equals("n1") ? TEXT.stateMachine(new Reporting()) : new Echo())));

        assertThat(TEXT.result(cluster.get(node.query(REPORT)))).isEqualTo("old report");
        assertThat(node.risks().toString()).contains("OldWrapper must pass on captureQuery");
        assertThat(cluster.node("n2").risks()).isEmpty();
    }

    @Test
    void aCodecOfResultsThatIsNotThreadSafeIsUsedByOneThreadAtATime() throws InterruptedException {
        List<Thread> inside = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        StateMachine machine = new Protocol<>(Codec.TEXT, Codec.TEXT, new Codec<String>() {
                    @Override
                    public Bytes encode(String value) {
                        inside.add(Thread.currentThread());
                        mayReturn.join();
                        return Bytes.utf8(value);
                    }

                    @Override
                    public String decode(Bytes encoded) {
                        return encoded.toUtf8();
                    }
                })
                .stateMachine(new Reporting());

        try (QueryCapture<Bytes> capture = machine.captureQuery(REPORT).orElseThrow()) {
            List<Thread> threads = List.of(new Thread(capture::answer), new Thread(() -> machine.query(Bytes.EMPTY)));
            for (Thread each : threads) {
                each.start();
                Eventually.holds(
                        "the thread to reach the codec",
                        Duration.ofSeconds(30),
                        () -> inside.contains(each) || (!inside.isEmpty() && each.getState() == Thread.State.BLOCKED));
            }
            int together = inside.size();
            mayReturn.complete(null);
            for (Thread each : threads) {
                each.join();
            }

            assertThat(together).isOne();
        }
    }
}
