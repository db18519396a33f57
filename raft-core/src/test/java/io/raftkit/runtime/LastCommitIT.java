package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.ForwardingDurableStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A clean stop commits a state whose transaction belongs to the thread that has applied the commands. */
@Tag("full")
class LastCommitIT {
    private static final NodeId N1 = NodeId.of("n1");
    private static final Duration LONG = Duration.ofMinutes(1);

    /** Counts commands. A commit on another thread stores its position without them. */
    private static class Rows extends Text implements DurableStateMachine {
        @SuppressWarnings("ThreadLocalUsage") // each state has its own transactions
        private final ThreadLocal<AtomicInteger> transaction = ThreadLocal.withInitial(AtomicInteger::new);

        final AtomicInteger stored = new AtomicInteger();
        volatile @Nullable Thread applying;
        volatile Runnable inCommit = () -> {};
        volatile Runnable inFinish = () -> {};
        private final ReentrantLock lock = new ReentrantLock();

        synchronized void inMonitor(Runnable task) {
            task.run();
        }

        void inLock(Runnable task) {
            lock.lock();
            try {
                task.run();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            applying = Thread.currentThread();
            transaction.get().incrementAndGet();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes position() {
            return Bytes.EMPTY;
        }

        @Override
        public Duration commitInterval() {
            return Duration.ofHours(1);
        }

        @Override
        public Commit commit(Bytes position) {
            inCommit.run();
            int rows = transaction.get().getAndSet(0);
            return () -> {
                inFinish.run();
                stored.addAndGet(rows);
            };
        }
    }

    /** A node that has applied one command since its last commit. Lets the test run a task on any of its loops. */
    private static final class Running implements EventLoops {
        private final ThreadEventLoops threads = new ThreadEventLoops();
        private final Map<String, EventLoop> loops = new ConcurrentHashMap<>();
        private final UnaryOperator<EventLoop> customize;
        final Rows rows;
        final RaftNode node;

        Running(Duration checkpointTimeout) {
            this(checkpointTimeout, new Rows(), UnaryOperator.identity());
        }

        Running(Duration checkpointTimeout, Rows rows, UnaryOperator<EventLoop> customize) {
            this.rows = rows;
            this.customize = customize;
            node = RaftNode.builder()
                    .id(N1)
                    .members("n1=n1")
                    .stateMachine(rows)
                    .log(new MemoryLogStore())
                    .transport(new MemoryNetwork().transport(N1))
                    .checkpointTimeout(checkpointTimeout)
                    .loops(this)
                    .build()
                    .start();
            Eventually.holds(
                    "the node is ready",
                    () -> node.health().isReady()
                            && node.status().configuration().levels().features() >= Levels.SHAPES);
            node.readIndex().join();
            node.snapshot().join(); // waits for the commits that follow a start, and begins one more
            node.propose(Bytes.utf8("row")).join();
            CompletableFuture.runAsync(() -> {}, loop("commit")::execute).join(); // waits for that one to finish
            assertThat(rows.stored).hasValue(0);
        }

        EventLoop loop(String purpose) {
            return Objects.requireNonNull(loops.get(purpose));
        }

        CompletableFuture<Void> closeOn(String purpose) {
            return CompletableFuture.runAsync(node::close, loop(purpose)::execute);
        }

        CompletableFuture<Void> closeOnNewThread() {
            return CompletableFuture.runAsync(node::close, task -> new Thread(task).start());
        }

        Thread applyThread() {
            return Objects.requireNonNull(rows.applying);
        }

        @Override
        public EventLoop open(String name) {
            return loops.computeIfAbsent(
                    name.substring(name.lastIndexOf('-') + 1), any -> customize.apply(threads.open(name)));
        }

        @Override
        public void await(CompletionStage<?> stage, Duration most) {
            threads.await(stage, most);
        }

        @Override
        public boolean runWithin(Runnable task, Duration most) {
            return threads.runWithin(task, most);
        }

        @Override
        public void close() {
            threads.close();
        }
    }

    @Test
    void stopCommitsTheTransactionOfTheApplyLoop() {
        Running running = new Running(LONG);

        running.node.close();

        assertThat(running.rows.stored).hasValue(1);
        assertThat(running.applyThread().isAlive()).isFalse();
    }

    @Test
    void stopWithoutACommitEndsTheThreadOfTheApplyLoop() {
        Running running = new Running(Duration.ZERO);

        running.node.close();

        assertThat(running.rows.stored).hasValue(0);
        assertThat(running.applyThread().isAlive()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "raft", "commit", "disk", "bulk", "events"})
    void nodeIsClosedOnItsOwnThread(String purpose) throws Exception {
        Running running = new Running(LONG);

        running.closeOn(purpose).get(3, TimeUnit.MINUTES);

        assertThat(running.rows.stored).hasValue(1);
        Eventually.holds("the apply thread ends", () -> !running.applyThread().isAlive());
    }

    @Test
    void callerIsInterruptedBeforeAndDuringTheStop() {
        Running running = new Running(LONG);
        Thread caller = Thread.currentThread();
        running.loop("apply").execute(() -> {
            Eventually.holds("the node stops", () -> !running.node.health().isLive());
            caller.interrupt();
        });
        running.rows.inCommit = caller::interrupt;

        caller.interrupt();
        running.node.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(running.rows.stored).hasValue(1);
    }

    @Test
    void interruptedApplyThreadCommitsWithoutItsInterrupt() throws Exception {
        Running running = new Running(LONG);
        running.rows.inCommit =
                () -> assertThat(Thread.currentThread().isInterrupted()).isFalse();

        CompletableFuture<Boolean> staysInterrupted = CompletableFuture.supplyAsync(
                () -> {
                    Thread.currentThread().interrupt();
                    running.node.close();
                    return Thread.interrupted();
                },
                running.loop("apply")::execute);

        assertThat(staysInterrupted.get(3, TimeUnit.MINUTES)).isTrue();
        assertThat(running.rows.stored).hasValue(1);
    }

    private static final class MarkedRows extends Rows implements DurableStateMachine.AnyThread {}

    @Test
    void callerThatHoldsTheLockCommitsAMarkedStateOnItsOwnThread() {
        Running running = new Running(LONG, new MarkedRows(), UnaryOperator.identity());
        CompletableFuture<Thread> committing = new CompletableFuture<>();
        running.rows.inCommit = () -> committing.complete(Thread.currentThread());

        synchronized (running.rows) {
            running.node.close();
        }

        assertThat(committing).isCompletedWithValue(Thread.currentThread());
        assertThat(running.applyThread().isAlive()).isFalse();
    }

    @Test
    void stopUnderALockCommitsTheTransactionOfTheApplyLoop() {
        Running running = new Running(LONG);
        running.rows.inFinish = () -> assertThat(Thread.holdsLock(running.rows)).isTrue();

        synchronized (running.rows) {
            running.node.close();
        }

        assertThat(running.rows.stored).hasValue(1);
    }

    /** A wait for the commit would take the whole checkpointTimeout. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopGoesOnWithoutACommitThatNeedsTheLockOfItsCaller(boolean isMonitor) throws Exception {
        Running running = new Running(Duration.ofMinutes(3));
        Rows rows = running.rows;
        Consumer<Runnable> locked = isMonitor ? rows::inMonitor : rows::inLock;
        rows.inCommit = () -> locked.accept(() -> {});

        CompletableFuture.runAsync(() -> locked.accept(running.node::close), task -> new Thread(task).start())
                .get(2, TimeUnit.MINUTES);

        Eventually.holds("the apply thread ends", () -> !running.applyThread().isAlive());
        assertThat(rows.stored).hasValue(0);
    }

    /** Runs each task on a new thread. */
    private static EventLoop withChangingThreads(EventLoop loop) {
        return new EventLoop() {
            @Override
            public void execute(Runnable task) {
                schedule(0, task);
            }

            @Override
            public void schedule(long delayNanos, Runnable task) {
                loop.schedule(
                        delayNanos,
                        () -> CompletableFuture.runAsync(task, each -> new Thread(each).start())
                                .join());
            }

            @Override
            public long nanoTime() {
                return loop.nanoTime();
            }

            @Override
            public long currentTimeMillis() {
                return loop.currentTimeMillis();
            }
        };
    }

    @Test
    void customLoopsApplyAndCommitOnOneThread() {
        Running running = new Running(LONG, new Rows(), LastCommitIT::withChangingThreads);
        running.node.propose(Bytes.utf8("row")).join();

        running.node.close();

        assertThat(running.rows.stored).hasValue(2);
        assertThat(running.applyThread().isAlive()).isFalse();
    }

    @Test
    void callbackClosesANodeWithCustomLoops() throws Exception {
        Running running = new Running(LONG, new Rows(), LastCommitIT::withChangingThreads);
        CompletableFuture<Void> isChained = new CompletableFuture<>();
        running.loop("apply").execute(isChained::join);

        CompletableFuture<Thread> closing = running.node.query(Bytes.EMPTY).thenApply(any -> {
            running.node.close();
            return Thread.currentThread();
        });
        isChained.complete(null);

        assertThat(closing.get(59, TimeUnit.SECONDS)).isSameAs(running.applyThread());
        assertThat(running.rows.stored).hasValue(1);
    }

    private static RaftHostBuilder host() {
        return RaftHost.builder()
                .id(N1)
                .address("n1:7000")
                .log(new MemorySharedLog())
                .snapshots((group, incarnation) -> new MemorySnapshotStore())
                .transport(new MemoryNetwork().transport(N1));
    }

    private static void insertRows(RaftHost host, String group, Rows rows) {
        RaftNode node = host.group(group)
                .members("n1=n1:7000")
                .checkpointTimeout(LONG)
                .stateMachine(rows)
                .start();
        Eventually.holds(
                "the group is ready",
                () -> node.health().isReady()
                        && node.status().configuration().levels().features() >= Levels.SHAPES);
        for (int i = 0; i < 20; i++) {
            node.propose(Bytes.utf8("row")).join();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachGroupOfAHostAppliesAndCommitsOnItsOwnThread(boolean hasCustomLoops) {
        List<Rows> groups = List.of(new Rows(), new Rows(), new Rows());

        try (RaftHost host = (hasCustomLoops ? host().loops(new ThreadEventLoops()) : host()).start()) {
            for (int i = 0; i < groups.size(); i++) {
                insertRows(host, "g" + i, groups.get(i));
            }
        }

        assertThat(groups).map(rows -> rows.stored.get()).containsOnly(20);
        assertThat(groups).map(rows -> rows.applying).doesNotHaveDuplicates().noneMatch(Thread::isAlive);
    }

    @Test
    void markedStateSharesTheThreadsOfItsHostAlsoBehindAWrapper() {
        Rows rows = new MarkedRows();
        assertThat(ApplicationState.of(new ForwardingDurableStateMachine(rows) {})
                        .needsOneThread())
                .isFalse();

        try (RaftHost host = host().start()) {
            insertRows(host, "orders", rows);
            host.remove(GroupId.of("orders"));

            assertThat(Objects.requireNonNull(rows.applying).getName()).doesNotContain("orders");
        }
    }

    /** A wait for the end of the apply loop would take a minute more than the checkpointTimeout. */
    @Test
    void hungCommitEndsTheStopAtTheCheckpointTimeout() throws Exception {
        Duration timeout = Duration.ofSeconds(10);
        CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
        AtomicInteger hung = new AtomicInteger();
        Runnable hang = () -> {
            hung.incrementAndGet();
            diskAnswers.join();
        };
        List<Running> nodes = List.of(new Running(timeout), new Running(timeout), new Running(timeout));
        nodes.get(0).rows.inCommit = hang;
        nodes.get(1).rows.inFinish = hang;
        nodes.get(2).rows.inFinish = hang;

        try {
            CompletableFuture.allOf(
                            nodes.get(0).closeOnNewThread(),
                            nodes.get(1).closeOnNewThread(),
                            nodes.get(2).closeOn("apply"))
                    .get(59, TimeUnit.SECONDS);
            assertThat(hung).hasValue(3);
        } finally {
            diskAnswers.complete(null);
        }
    }
}
