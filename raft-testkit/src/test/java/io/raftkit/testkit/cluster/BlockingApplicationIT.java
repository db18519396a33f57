package io.raftkit.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.NodeListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes on threads whose state machine, listener or callbacks block. */
@Timeout(600)
@Tag("full")
class BlockingApplicationIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final RaftConfig CONFIG =
            RaftConfig.builder().requestTimeout(Duration.ofSeconds(3)).build();

    private final List<TestCluster<Echo>> clusters = new ArrayList<>();

    /** Released when the test ends, so that the nodes can be closed. */
    private final CountDownLatch blocked = new CountDownLatch(1);

    private TestCluster<Echo> start(TestClusterBuilder<Echo> builder) {
        TestCluster<Echo> cluster = builder.config(CONFIG).waitLimit(LIMIT).start();
        clusters.add(cluster);
        return cluster;
    }

    private RaftNode startAlone(Echo machine) {
        return start(TestCluster.builder(1, id -> machine)).leader();
    }

    /** Starts a single node, whose listener passes it to {@code onLeading} when it learns that it leads. */
    private RaftNode startWithListener(Consumer<RaftNode> onLeading) {
        CompletableFuture<RaftNode> self = new CompletableFuture<>();
        NodeListener listener = new NodeListener() {
            @Override
            public void roleChanged(NodeStatus status) {
                if (status.isLeader()) {
                    onLeading.accept(self.join());
                }
            }
        };
        self.complete(start(TestCluster.builder(1, id -> new Echo()).configure((id, node) -> node.listener(listener)))
                .leader());
        return self.join();
    }

    @AfterEach
    void close() {
        blocked.countDown();
        clusters.forEach(TestCluster::close);
    }

    private static void await(String condition, Eventually.Condition holds) {
        Eventually.holds(condition, LIMIT, holds);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void listenerCanWaitForACommand() throws Exception {
        CompletableFuture<Bytes> written = new CompletableFuture<>();
        startWithListener(
                node -> written.complete(node.propose(Bytes.utf8("n1 leads")).join()));
        assertThat(written.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Bytes.utf8("n1 leads"));
    }

    /** A state machine that applies nothing until the latch is released. */
    private static Echo heldUntil(CountDownLatch latch) {
        return new Echo() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                await(latch);
                return command;
            }
        };
    }

    /** The second request can only be answered after the callback has returned. */
    @Test
    void callbackThatWaitsForAnotherRequestFailsAtOnce() throws Exception {
        CountDownLatch hasCallbacks = new CountDownLatch(1);
        RaftNode node = startAlone(heldUntil(hasCallbacks));
        Session session = Session.open(node).get();
        List<Supplier<CompletableFuture<?>>> requests = List.of(
                () -> session.propose(Bytes.EMPTY),
                () -> session.propose(Bytes.EMPTY, LIMIT).thenApply(Bytes::length),
                () -> Session.ask(node, session.prepare(Bytes.EMPTY).handle(), LIMIT),
                () -> Session.open(node),
                session::ended,
                () -> node.propose(Bytes.EMPTY),
                () -> node.read(Bytes.EMPTY, Consistency.LOCAL),
                () -> node.events(0),
                node::snapshot,
                () -> node.administration().backup(),
                () -> node.administration().changeMembers(members -> members));
        CompletableFuture<Bytes> first = session.propose(Bytes.utf8("first"));
        List<CompletableFuture<Void>> callbacks = requests.stream()
                .map(request -> first.thenRun(() -> request.get().join()))
                .toList();
        hasCallbacks.countDown();
        await("the callbacks end", () -> callbacks.stream().allMatch(CompletableFuture::isDone));

        assertThat(callbacks)
                .allSatisfy(callback -> assertThatThrownBy(callback::join)
                        .hasCauseInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("may take effect"));
        assertThat(session.propose(Bytes.utf8("last")).get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(Bytes.utf8("last"));
    }

    @Test
    void deadlinesFireAlthoughTheStateMachineAndTheCallbacksOfOtherDeadlinesBlock() throws Exception {
        RaftNode node = startAlone(heldUntil(blocked));
        Session session = Session.open(node).get();
        Duration maxWait = Duration.ofSeconds(1);
        AtomicInteger fired = new AtomicInteger();
        Thread test = Thread.currentThread();
        for (int i = 0; i < 2; i++) {
            for (CompletableFuture<Bytes> request : List.of(
                    session.propose(Bytes.EMPTY, maxWait),
                    Session.ask(node, session.prepare(Bytes.EMPTY).handle(), maxWait),
                    node.propose(Bytes.EMPTY),
                    node.query(Bytes.EMPTY, Consistency.atLeast(1_000)))) {
                var _ = request.whenComplete((result, failure) -> {
                    fired.incrementAndGet();
                    if (!Thread.currentThread().equals(test)) {
                        await(blocked);
                    }
                });
            }
        }
        await("all deadlines fire", () -> fired.get() == 8);
    }

    @Test
    void leaderWhoseStateMachineBlocksHandsOver() {
        Set<NodeId> blocking = ConcurrentHashMap.newKeySet();
        CountDownLatch applying = new CountDownLatch(1);
        TestCluster<Echo> cluster = start(TestCluster.builder(3, id -> new Echo() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                if (blocking.contains(id)) {
                    applying.countDown();
                    await(blocked);
                }
                return command;
            }
        }));
        RaftNode first = cluster.leader();
        blocking.add(first.id());
        var _ = Session.open(first).thenCompose(session -> session.propose(Bytes.utf8("a")));
        cluster.await("the state machine to block", () -> applying.getCount() == 0);
        cluster.await("another node to lead", () -> !cluster.leader().equals(first));
    }

    @Test
    void nothingIsAppliedAfterCloseHasReturnedToAnInterruptedThread() {
        CountDownLatch applying = new CountDownLatch(1);
        AtomicInteger running = new AtomicInteger();
        RaftNode node = startAlone(new Echo() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                running.incrementAndGet();
                applying.countDown();
                await(blocked);
                running.decrementAndGet();
                return command;
            }
        });
        for (int i = 0; i < 10; i++) {
            var _ = node.propose(Bytes.utf8("a"));
        }
        await(applying);
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(blocked::countDown);
        Thread.currentThread().interrupt();
        node.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(running).hasValue(0);
    }

    /** Both would wait for each other for a minute if the listener's call waited for the other one. */
    @Test
    void listenerCanCloseTheNodeWhileTheApplicationDoes() {
        CountDownLatch closing = new CountDownLatch(1);
        CountDownLatch leads = new CountDownLatch(1);
        RaftNode node = startWithListener(self -> {
            leads.countDown();
            await(closing);
            await("the application closes n1", () -> !self.status().isLeader());
            self.close();
        });
        await(leads);
        closing.countDown();
        long begin = System.nanoTime();
        node.close();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(50));
    }
}
