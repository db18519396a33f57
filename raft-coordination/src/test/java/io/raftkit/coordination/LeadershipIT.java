package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.cluster.TestCluster;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tasks of leaders, which run on threads of their own. */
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
