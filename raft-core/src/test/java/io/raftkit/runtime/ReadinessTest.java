package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static io.raftkit.fixtures.VirtualCluster.HEARTBEAT;
import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.consensus.Message;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a node first becomes ready, and the futures that wait for that. */
class ReadinessTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Bytes COMMAND = Bytes.utf8("x");
    private static final Duration TIME_OF_A_COMMAND = Duration.ofMillis(10);

    private final VirtualCluster cluster = new VirtualCluster();

    /** An apply loop on which each command takes {@link #TIME_OF_A_COMMAND}, and its state machine. */
    private final class SlowApply extends ForwardingLoop {
        private final Deque<Runnable> tasks = new ArrayDeque<>();
        private long busyUntil;

        SlowApply() {
            super(cluster.loop);
        }

        RaftNodeBuilder addTo(RaftNodeBuilder node) {
            return node.stateMachine(new Text() {
                        @Override
                        public Bytes apply(ApplyContext context, Bytes command) {
                            busyUntil = nanoTime() + TIME_OF_A_COMMAND.toNanos();
                            return super.apply(context, command);
                        }
                    })
                    .loops(this);
        }

        @Override
        public EventLoop open(String name) {
            return name.endsWith("-apply") ? this : cluster.loop;
        }

        @Override
        public long nanoTime() {
            return Math.max(super.nanoTime(), busyUntil);
        }

        @Override
        public void execute(Runnable task) {
            tasks.addLast(task);
            super.execute(this::runNext);
        }

        private void runNext() {
            if (busyUntil > super.nanoTime()) {
                schedule(busyUntil - super.nanoTime(), this::runNext);
            } else {
                tasks.removeFirst().run();
            }
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private RaftNode start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        return cluster.start(
                id,
                node -> settings.apply(
                        node.members(IDS.stream().map(VirtualCluster::endpoint).toList())));
    }

    private RaftNode start(String id) {
        return start(id, node -> node);
    }

    /** Starts a cluster in which n3 follows. */
    private void startAll() {
        IDS.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
    }

    private long write(int commands) {
        for (int i = 0; i < commands; i++) {
            cluster.get(cluster.leader().propose(COMMAND));
        }
        return cluster.leader().status().commitIndex();
    }

    /** A node that has nothing to apply must not wait for a periodic probe. */
    private void assertReadyWithItsLeader(RaftNode node) {
        cluster.await(() ->
                node.status().leader() != null && node.status().configuration().concerns(node.id()));
        cluster.pass(HEARTBEAT);
        assertThat(node.health().isReady()).as(node.health().reason()).isTrue();
    }

    private static void assertFailed(CompletableFuture<?> ready, Class<? extends Throwable> type, String words) {
        assertThatThrownBy(() -> ready.getNow(null)).cause().isInstanceOf(type).hasMessageContaining(words);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1000})
    void followerIsNotReadyUntilItHasReplayedItsLog(int commands) {
        startAll();
        long committed = write(commands);
        cluster.stop("n3");
        RaftNode node = start("n3", new SlowApply()::addTo);
        CompletableFuture<Void> ready = node.whenReady();
        cluster.await(() -> node.status().lastApplied() > 10);

        assertThat(node.health().cause()).isEqualTo(Cause.BEHIND);
        assertThat(node.health().reason()).startsWith("n3 replays its log");
        cluster.await(
                () -> node.health().isReady() || ready.isDone() || node.status().lastApplied() >= committed);
        assertThat(node.status().lastApplied()).isEqualTo(committed);
        assertThat(node.health().isReady()).isTrue();
        cluster.pass(HEARTBEAT);
        assertThat(ready).isCompleted();
    }

    @Test
    void followerIsNotReadyUntilItHasReceivedWhatItMissed() {
        startAll();
        cluster.stop("n3");
        long committed = write(200);
        RaftNode node = start("n3", new SlowApply()::addTo);
        cluster.await(() -> node.health().isReady());

        assertThat(node.status().lastApplied()).isGreaterThanOrEqualTo(committed);
    }

    @Test
    void leaderIsNotReadyUntilItHasReplayedItsLog() {
        cluster.start("n1", node -> node.members("n1=a"));
        cluster.get(cluster.node("n1").whenReady());
        long committed = write(200);
        cluster.stop("n1");
        RaftNode node = cluster.start("n1", builder -> new SlowApply().addTo(builder.members("n1=a")));
        cluster.await(() -> node.health().isReady());

        assertThat(node.status().lastApplied()).isGreaterThan(committed);
    }

    /** The load equals the node's speed, so the node stays a second behind the leader. */
    @Test
    void constantWritesDoNotKeepANodeUnready() {
        startAll();
        write(100);
        cluster.stop("n3");
        RaftNode node = start("n3", new SlowApply()::addTo);
        for (int i = 0; i < 1000; i++) {
            var _ = cluster.leader().propose(COMMAND);
            cluster.pass(TIME_OF_A_COMMAND);
            if (i > 180) { // 100 commands to replay, a batch of 64 that delays the probe, and a heartbeat
                assertThat(node.status().lastApplied()).isLessThan(node.status().commitIndex());
                assertThat(node.health().isReady()).as("after %s writes", i).isTrue();
            }
        }
    }

    @Test
    void lostProbeDelaysReadinessByAnElectionTimeoutAtMost() {
        startAll();
        cluster.stop("n3");
        long lostUntil = cluster.loop.nanoTime() + ELECTION_TIMEOUT.toNanos() / 2;
        RaftNode node = start(
                "n3",
                builder -> builder.transport(cluster.losing(
                        "n3", message -> message instanceof Message.ReadIndex && cluster.loop.nanoTime() < lostUntil)));
        cluster.pass(ELECTION_TIMEOUT);

        assertThat(node.health().isReady()).isTrue();
    }

    @Test
    void nodeWithAFullDiskBecomesReady() {
        class Log extends OverridableLog {
            DiskListener listener = DiskListener.NONE;

            @Override
            public RecoveredLog recover(Context context) {
                listener = context.listener();
                return super.recover(context);
            }
        }
        Log log = new Log();
        start("n1");
        start("n2");
        start("n3", node -> node.log(log));
        cluster.awaitLeaderOtherThan("n3");
        write(3);
        cluster.pass(HEARTBEAT);
        cluster.stop("n3");
        RaftNode node = start("n3", builder -> builder.log(log));
        log.listener.full();

        assertReadyWithItsLeader(node);
        assertThat(node.health().cause()).isEqualTo(Cause.LOG_DISK_FULL);
        assertThat(node.whenReady()).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void spareOrObserverBecomesReadyAfterItsJoinAndAfterARestart(boolean isSpare) {
        IDS.forEach(id -> start(id, node -> node.keepVoters(3)));
        cluster.awaitLeaderOtherThan("n3");
        write(3);
        UnaryOperator<RaftNodeBuilder> joining = node -> isSpare
                ? node.keepVoters(3).join(endpoint("n4"), endpoint("n1"))
                : node.keepVoters(3).joinAs(Suffrage.OBSERVER, endpoint("n4"), endpoint("n1"));

        assertReadyWithItsLeader(cluster.start("n4", joining));
        cluster.stop("n4");
        assertReadyWithItsLeader(cluster.start("n4", joining));
        assertThat(cluster.node("n4").isSpare()).isEqualTo(isSpare);
        assertThat(cluster.leader().status().configuration().voters()).hasSize(3);
    }

    @Test
    void nodeWaitsForItsMembersWithoutALimitWhileQueriesFailAtOnce() {
        RaftNode node = start("n1");
        CompletableFuture<Void> ready = node.whenReady();
        CompletableFuture<Bytes> query = node.query(Bytes.EMPTY);
        cluster.loop.run();
        assertFailed(query, NotLeaderException.class, "the first election waits");
        cluster.pass(Duration.ofMinutes(2));
        assertThat(ready).isNotDone();
        assertThat(node.health().cause()).isEqualTo(Cause.NOT_A_MEMBER);
        assertThat(node.health().withoutLeader()).isEqualTo(Duration.ofMinutes(2));

        start("n2");
        start("n3");

        IDS.forEach(id -> assertReadyWithItsLeader(cluster.node(id)));
        assertThat(cluster.text(ready.thenCompose(done -> node.query(Bytes.EMPTY))))
                .isEmpty();
    }

    @Test
    void recoveredNodeBecomesReady() {
        startAll();
        write(3);
        cluster.pass(HEARTBEAT);
        IDS.forEach(cluster::stop);
        try (Survivor survivor = cluster.survivor("n3")) {
            survivor.beginNewCluster(endpoint("n3").address());
        }

        assertReadyWithItsLeader(start("n3"));
        assertThat(cluster.text(cluster.node("n3").query(Bytes.EMPTY))).isEqualTo("xxx");
    }

    @Test
    void futureWaitsAgainAfterTheNodeHasLostItsLeader() {
        start("n1");
        start("n2");
        RaftNode node = start("n3");
        cluster.get(node.whenReady());
        cluster.pass(ELECTION_TIMEOUT);
        cluster.network.disconnect(node.id());
        cluster.await(() -> !node.health().isReady());
        CompletableFuture<Void> ready = node.whenReady();
        cluster.pass(ELECTION_TIMEOUT);
        assertThat(ready).isNotDone();

        cluster.network.connect(node.id());

        cluster.get(ready);
    }

    @Test
    void futuresAreLimitedAndACancelledOneFreesOnlyItsOwnPlace() {
        RaftNode node = start("n1");
        cluster.loop.run();
        int timers = cluster.loop.timers();
        List<CompletableFuture<Void>> all =
                Stream.generate(node::whenReady).limit(10_000).toList();
        assertThat(cluster.loop.timers()).isEqualTo(timers + 1);
        assertFailed(node.whenReady(), OverloadedException.class, "10000 futures already wait for n1");

        all.get(0).cancel(false);
        CompletableFuture<Void> next = node.whenReady();
        start("n2");
        start("n3");

        cluster.get(next);
        assertThat(all.subList(1, all.size())).allMatch(each -> each.isDone() && !each.isCompletedExceptionally());
    }

    @Test
    void futureFailsIfTheNodeIsClosedOrNotStarted() {
        RaftNode node = start("n1");
        CompletableFuture<Void> ready = node.whenReady();
        cluster.stop("n1");
        assertFailed(ready, NodeStoppedException.class, "n1 is closed");
        assertFailed(node.whenReady(), NodeStoppedException.class, "n1 is closed");

        try (RaftNode built = RaftNode.builder()
                .id(NodeId.of("n2"))
                .members("n2=b")
                .stateMachine(new Text())
                .log(new MemoryLogStore())
                .transport(cluster.network.transport(NodeId.of("n2")))
                .loops(cluster.loop)
                .build()) {
            assertFailed(built.whenReady(), NodeStoppedException.class, "n2 is not started");
        }
    }

    @Test
    void futureFailsIfTheReplayFails() {
        startAll();
        write(1);
        cluster.stop("n3");
        RaftNode node = start(
                "n3",
                builder -> builder.stateMachine(new Text() {
                    @Override
                    public Bytes apply(ApplyContext context, Bytes command) {
                        throw new IllegalStateException("planned");
                    }
                }));
        CompletableFuture<Void> ready = node.whenReady();
        cluster.await(ready::isDone);

        assertFailed(ready, NodeStoppedException.class, "n3 has failed");
    }
}
