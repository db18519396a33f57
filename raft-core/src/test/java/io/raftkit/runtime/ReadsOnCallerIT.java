package io.raftkit.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Leaders;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.QueryCapture;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries with {@link Consistency#onCallingThread}, on nodes with real threads. */
class ReadsOnCallerIT {
    private static final Consistency LOCAL = Consistency.LOCAL.onCallingThread();
    private static final Bytes THREAD = Bytes.utf8("thread");
    private static final Bytes FAIL = Bytes.utf8("fail");
    private static final Bytes TWO_STEPS = Bytes.utf8("two steps");

    private final MemoryNetwork network = new MemoryNetwork();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final ExecutorService readers = Executors.newCachedThreadPool();
    private final AtomicInteger overlaps = new AtomicInteger();
    private final AtomicInteger restores = new AtomicInteger();
    private final AtomicLong onCaller = new AtomicLong();

    private final class Watched extends Counter {
        private final AtomicInteger running = new AtomicInteger();

        private <T> T alone(Supplier<T> call) {
            overlaps.addAndGet(running.getAndIncrement());
            try {
                return call.get();
            } finally {
                running.decrementAndGet();
            }
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return alone(() -> super.apply(context, command));
        }

        @Override
        public Bytes query(Bytes query) {
            if (query.equals(FAIL)) {
                throw new ArithmeticException();
            }
            onCaller.addAndGet(threadName().toUtf8().startsWith("raftkit-") ? 0 : 1);
            return alone(() -> query.equals(THREAD) ? threadName() : super.query(query));
        }

        @Override
        public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
            return query.equals(TWO_STEPS) ? Optional.of(ReadsOnCallerIT::threadName) : Optional.empty();
        }

        @Override
        public Capture capture() {
            return alone(super::capture);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            overlaps.addAndGet(running.getAndIncrement());
            super.restore(source);
            restores.incrementAndGet();
            running.decrementAndGet();
        }
    }

    private static Bytes threadName() {
        return Bytes.utf8(Thread.currentThread().getName());
    }

    private RaftNode start(String... ids) throws Exception {
        for (String id : ids) {
            nodes.add(RaftNode.builder()
                    .id(NodeId.of(id))
                    .members(List.of(ids).stream().map(VirtualCluster::endpoint).toList())
                    .stateMachine(new Watched())
                    .log(new MemoryLogStore())
                    .snapshots(new MemorySnapshotStore())
                    .transport(network.transport(NodeId.of(id)))
                    .build());
        }
        nodes.forEach(RaftNode::start);
        nodes.get(0).whenReady().get(30, SECONDS);
        return nodes.get(0);
    }

    private RaftNode leader() {
        return Eventually.returns(
                "a leader",
                () -> nodes.stream().filter(node -> node.status().isLeader()).findAny());
    }

    @AfterEach
    void stop() {
        nodes.forEach(RaftNode::close);
        readers.shutdownNow();
        assertThat(overlaps).hasValue(0);
    }

    @Test
    void onlyChosenQueriesWithoutMessagesOrASecondStepRunOnTheCaller() throws Exception {
        RaftNode node = start("a");
        node.query(THREAD).get();
        long index = node.apply(Bytes.EMPTY).get().index();
        Consistency recent = Consistency.boundedStaleness(Duration.ofHours(1));
        for (Consistency each : List.of(Consistency.LOCAL, Consistency.atLeast(index), recent)) {
            Eventually.holds(
                    each + " on the caller",
                    () -> node.query(THREAD, each.onCallingThread()).get().equals(threadName()));
            assertThat(node.query(THREAD, each).get()).isNotEqualTo(threadName());
        }
        assertThat(node.read(THREAD, LOCAL).get().index()).isGreaterThanOrEqualTo(index);
        assertThat(node.query(THREAD, Consistency.LINEARIZABLE.onCallingThread())
                        .get())
                .isNotEqualTo(threadName());
        assertThat(node.query(TWO_STEPS, LOCAL).get()).isNotEqualTo(threadName());
        assertThat(node.query(THREAD, Consistency.atLeast(index + 100).onCallingThread()))
                .isNotDone();
    }

    @Test
    void exceptionFailsOnlyItsQuery() throws Exception {
        RaftNode node = start("a");
        for (int i = 0; i < 100; i++) {
            assertThat(node.query(FAIL, LOCAL))
                    .failsWithin(30, SECONDS)
                    .withThrowableThat()
                    .withCauseInstanceOf(ArithmeticException.class);
        }
        assertThat(Counter.countIn(node.propose(Bytes.EMPTY).get())).isEqualTo(1);
    }

    @Test
    void callbacksThatSendTheNextQueryDoNotOverflowTheStack() throws Exception {
        RaftNode node = start("a");
        Eventually.holds("an idle node", () -> node.query(THREAD, LOCAL).get().equals(threadName()));
        CompletableFuture<Bytes> last = new CompletableFuture<>();
        chain(node, 50_000, last);
        assertThat(last).succeedsWithin(60, SECONDS);
    }

    private static void chain(RaftNode node, int left, CompletableFuture<Bytes> last) {
        var _ = node.query(Bytes.EMPTY, LOCAL)
                .thenAccept(answer -> {
                    if (left == 0) {
                        last.complete(answer);
                    } else {
                        chain(node, left - 1, last);
                    }
                })
                .exceptionally(failure -> {
                    last.completeExceptionally(failure);
                    return null;
                });
    }

    @Test
    void busyReadersMissNoWriteAndStarveNoneThroughTransfersAndRestores() throws Exception {
        start("a", "b", "c");
        Leaders.ask(this::leader, node -> node.administration().changeMembers(now -> now.withLeaseMillis(500)));
        AtomicLong acknowledged = new AtomicLong();
        AtomicBoolean isOver = new AtomicBoolean();
        List<Future<?>> reading = new ArrayList<>();
        for (RaftNode node : nodes) {
            reading.add(readers.submit(() -> readUntil(isOver, node, acknowledged)));
        }
        try {
            for (int round = 0; round < 6; round++) {
                long before = onCaller.get();
                write(acknowledged);
                Eventually.holds("reads on the caller", () -> onCaller.get() > before);
                Leaders.ask(this::leader, ReadsOnCallerIT::handOver);
            }
            RaftNode follower = nodes.stream()
                    .filter(node -> !node.equals(leader()))
                    .findAny()
                    .orElseThrow();
            Leaders.ask(() -> follower, node -> node.rebuildState(leader().id()));
            write(acknowledged);
        } finally {
            isOver.set(true);
        }
        for (Future<?> each : reading) {
            each.get();
        }
        assertThat(restores).hasPositiveValue();
    }

    private static CompletableFuture<Void> handOver(RaftNode leader) {
        long term = leader.status().term();
        return leader.administration()
                .transferLeadership()
                .thenRun(() -> assertThat(leader.status()).matches(now -> !now.isLeader() || now.term() > term));
    }

    private void write(AtomicLong acknowledged) {
        for (int i = 0; i < 20; i++) {
            acknowledged.set(Counter.countIn(Leaders.propose(this::leader, Bytes.EMPTY)));
        }
    }

    private static void readUntil(AtomicBoolean isOver, RaftNode node, AtomicLong acknowledged) {
        long seen = 0;
        while (!isOver.get()) {
            long least = acknowledged.get();
            try {
                long local = Counter.countIn(node.query(Bytes.EMPTY, LOCAL).join());
                assertThat(local).isGreaterThanOrEqualTo(seen);
                seen = Counter.countIn(node.query(Bytes.EMPTY, Consistency.LEASE.onCallingThread())
                        .join());
                assertThat(seen).isGreaterThanOrEqualTo(least);
            } catch (CompletionException e) {
                assertThat(e).hasCauseInstanceOf(RaftException.class);
            }
        }
    }
}
