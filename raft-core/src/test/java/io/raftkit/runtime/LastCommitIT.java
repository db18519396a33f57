package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
    private static final class Rows extends Text implements DurableStateMachine {
        @SuppressWarnings("ThreadLocalUsage") // each state has its own transactions
        private final ThreadLocal<AtomicInteger> transaction = ThreadLocal.withInitial(AtomicInteger::new);

        final AtomicInteger stored = new AtomicInteger();
        volatile @Nullable Thread applying;
        volatile Runnable inCommit = () -> {};
        volatile Runnable inFinish = () -> {};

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
        final Rows rows = new Rows();
        final RaftNode node;

        Running(Duration checkpointTimeout) {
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
            return loops.computeIfAbsent(name.substring(name.lastIndexOf('-') + 1), any -> threads.open(name));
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

    @Test
    void callerThatHoldsTheLockCommitsOnItsOwnThread() {
        Running running = new Running(LONG);
        CompletableFuture<Thread> committing = new CompletableFuture<>();
        running.rows.inCommit = () -> committing.complete(Thread.currentThread());

        synchronized (running.rows) {
            running.node.close();
        }

        assertThat(committing).isCompletedWithValue(Thread.currentThread());
        assertThat(running.applyThread().isAlive()).isFalse();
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
