package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tasks of leaders, which run on threads of their own. */
@Tag("full")
class LeadershipIT {
    private static RaftNode unstartedNode() {
        return RaftNode.builder()
                .id(NodeId.of("n1"))
                .members("n1=memory:1")
                .stateMachine(Coordination.stateMachine())
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .transport(new MemoryNetwork().transport(NodeId.of("n1")))
                .build();
    }

    /** For instance a {@code StackOverflowError}, which would otherwise end one candidate after another. */
    @Test
    void processStandsAgainAfterAnErrorOfItsTask() throws InterruptedException {
        CountDownLatch terms = new CountDownLatch(2);
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination coordination = Coordination.on(cluster.leader())) {
            coordination.leadership("a").whileLeading(leadership -> {
                terms.countDown();
                throw new AssertionError("a task that fails");
            });
            assertThat(terms.await(1, TimeUnit.MINUTES)).as("leads again").isTrue();
        }
    }

    /** Others would lead while the task still works, and the release could be lost. */
    @Test
    void closingWaitsForTheTaskAlsoOnAnInterruptedThread() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine)) {
            Coordination coordination = Coordination.on(cluster.leader());
            coordination.leadership("a").whileLeading(leadership -> {
                begun.countDown();
                try {
                    new CountDownLatch(1).await();
                } finally {
                    TimeUnit.MILLISECONDS.sleep(200);
                    ended.countDown();
                }
            });
            assertThat(begun.await(1, TimeUnit.MINUTES)).as("leads").isTrue();
            Thread.currentThread().interrupt();
            coordination.close();
            assertThat(Thread.interrupted()).as("is still interrupted").isTrue();
            assertThat(ended.getCount()).as("tasks that still run").isZero();
        }
    }

    /** The task ignores interrupts, as JDBC and file I/O do. */
    @Test
    void closedCandidacyEndsTheLoopAndPassesOnWhenTheTaskHasEnded() {
        CompletableFuture<Held> begun = new CompletableFuture<>();
        CompletableFuture<Void> jobEnds = new CompletableFuture<>();
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination coordination = Coordination.on(cluster.leader())) {
            Leadership leadership = coordination.leadership("a");
            Candidacy candidacy = leadership.whileLeading(held -> {
                while (held.isSurelyMine()) {
                    begun.complete(held);
                    jobEnds.join();
                }
            });
            Held held = begun.join();
            CompletableFuture<Void> lost = held.lost();
            candidacy.close();
            assertThat(held.isSurelyMine()).isFalse();
            assertThat(lost).isDone();
            assertThat(leadership.lock().tryAcquire()).as("while the job runs").isEmpty();
            jobEnds.complete(null);
            assertThat(leadership.lock().acquireAsync()).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    /** Spring's event {@code Lost} is published by such a listener. */
    @Test
    void revokedLeadershipPassesOnWhenTheListenerHasReturned() throws InterruptedException {
        CompletableFuture<Integer> holdersWhileStopping = new CompletableFuture<>();
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination coordination = Coordination.on(cluster.leader(), Duration.ofHours(1))) {
            Locks locks = coordination.locks();
            Candidacy candidacy = coordination.leadership("a").campaign(new Leadership.Listener() {
                @Override
                public void lost() {
                    new CompletableFuture<Void>()
                            .completeOnTimeout(null, 100, TimeUnit.MILLISECONDS)
                            .join(); // a step
                    holdersWhileStopping.complete(locks.list().size());
                }
            });
            Eventually.holds("it leads", candidacy::isLeader);
            assertThat(locks.revokeAsync("leadership/a", Duration.ofMinutes(1))).succeedsWithin(Duration.ofMinutes(1));
            assertThat(holdersWhileStopping).isCompletedWithValue(1);
        }
    }

    @Test
    void listenersHearOfEachChangeInItsOrder() throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine)) {
            Coordination coordination = Coordination.on(cluster.leader());
            Candidacy first = coordination.leadership("a").campaign(listener("first", heard));
            assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo("first gained");
            Candidacy second = coordination.leadership("a").campaign(listener("second", heard));
            assertThat(List.of(first.isLeader(), second.isLeader())).containsExactly(true, false);
            first.close();
            assertThat(first.isLeader()).isFalse();
            assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo("first lost");
            assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo("second gained");
            assertThat(second.isLeader()).isTrue();
            coordination.close();
            assertThat(heard).containsExactly("second lost");
        }
    }

    private static Leadership.Listener listener(String name, BlockingQueue<String> heard) {
        return new Leadership.Listener() {
            @Override
            public void gained(long token) {
                heard.add(name + " gained");
            }

            @Override
            public void lost() {
                heard.add(name + (Thread.currentThread().isInterrupted() ? " interrupted" : " lost"));
            }
        };
    }

    /** With a timeout for each task, closing would take five minutes. */
    @Test
    @Timeout(120)
    void closingWaitsOnceForAllTasksThatHang() throws InterruptedException {
        int tasks = 100;
        CountDownLatch begun = new CountDownLatch(tasks);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine)) {
            Coordination coordination = Coordination.on(cluster.leader(), Duration.ofSeconds(3));
            for (int i = 0; i < tasks; i++) {
                coordination.leadership("a" + i).whileLeading(leadership -> {
                    begun.countDown();
                    mayEnd.join();
                });
            }
            assertThat(begun.await(1, TimeUnit.MINUTES)).as("all lead").isTrue();
            coordination.close();
            try (Coordination next = Coordination.on(cluster.leader())) {
                next.leadership("a0").lock().acquire().close();
            }
        } finally {
            mayEnd.complete(null);
        }
    }

    /** Otherwise only the thread of the candidacy would learn it. */
    @Test
    void noProcessStandsBeforeItsNodeWasStarted() {
        try (RaftNode node = unstartedNode();
                Coordination coordination = Coordination.on(node)) {
            Leadership leadership = coordination.leadership("a");
            assertThatThrownBy(() -> leadership.whileLeading(held -> {}))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("not started");
        }
    }
}
