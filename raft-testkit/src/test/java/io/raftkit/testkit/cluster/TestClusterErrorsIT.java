package io.raftkit.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Leaders;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Misuse, nodes that fail, and parts that cannot be opened or closed. */
@Tag("full")
class TestClusterErrorsIT {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");

    private final AtomicBoolean isBroken = new AtomicBoolean();
    private final AtomicInteger open = new AtomicInteger();

    /** Fails once after {@link #isBroken} was set, when it applies a command or is closed. */
    private final class Fragile extends Echo implements AutoCloseable {
        Fragile() {
            open.incrementAndGet();
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (isBroken.getAndSet(false)) {
                throw new IllegalStateException("out of luck");
            }
            return command;
        }

        @Override
        public void close() throws IOException {
            open.decrementAndGet();
            if (isBroken.getAndSet(false)) {
                throw new IOException("out of space");
            }
        }
    }

    private void failTheOnlyNode(TestCluster<?> cluster) {
        isBroken.set(true);
        assertThat(cluster.leader().propose(Bytes.EMPTY)).failsWithin(Duration.ofMinutes(1));
    }

    @Test
    void misuseIsRefusedWithItsReason() {
        try (TestCluster<Echo> cluster = TestCluster.start(1, Echo::new)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.isolate(N2))
                    .withMessage("the cluster has no node n2, only [n1]");
            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.restart(N1))
                    .withMessageStartingWith("n1 still runs");
            cluster.stop(N1);
            List<ThrowingCallable> calls = List.of(
                    () -> cluster.node(N1),
                    () -> cluster.stateMachine(N1),
                    () -> cluster.crash(N1),
                    () -> cluster.stop(N1),
                    () -> cluster.awaitFailure(N1));
            calls.forEach(call ->
                    assertThatIllegalStateException().isThrownBy(call).withMessageStartingWith("n1 does not run"));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> TestCluster.start(0, Echo::new));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestCluster.builder(1, id -> new Echo()).waitLimit(Duration.ZERO));
    }

    @Test
    void closedClusterRefusesEverythingButClose() {
        TestCluster<Echo> cluster = TestCluster.start(1, Echo::new);
        cluster.close();
        cluster.close();
        List<ThrowingCallable> calls = List.of(
                cluster::leader, cluster::nodes, cluster::heal, cluster::awaitApplied, () -> cluster.restart(N1));
        calls.forEach(call -> assertThatIllegalStateException().isThrownBy(call).withMessage("the cluster is closed"));
    }

    @Test
    void leaderSaysWhyThereCanBeNone() {
        try (TestCluster<Echo> cluster = TestCluster.start(3, Echo::new)) {
            cluster.crash(N1);
            cluster.isolate(N2);
            assertThatThrownBy(cluster::leader)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("no majority", "\nn1: stopped\nn2: isolated, ", "\nn3: ", " in term ");
        }
    }

    @Test
    void waitEndsAtItsLimitWithTheStateOfEachNode() {
        TestClusterBuilder<Echo> apart = TestCluster.builder(2, id -> new Echo())
                .transport(id -> new MemoryNetwork().transport(id))
                .waitLimit(Duration.ofMillis(50));
        assertThatThrownBy(apart::start)
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("waited 50 ms in vain for ")
                .hasMessageContaining("n2: newcomer in term 0, no leader");
    }

    @Test
    void unexpectedFailureFailsEachWaitAndCloseEvenAfterARestart() {
        TestCluster<Fragile> cluster = TestCluster.start(1, Fragile::new);
        failTheOnlyNode(cluster);

        assertThatThrownBy(cluster::leader).hasMessageStartingWith("n1 has failed");
        assertThatIllegalStateException().isThrownBy(() -> cluster.crash(N1)).withMessageStartingWith("n1 has failed");
        cluster.restart(N1);
        assertThatThrownBy(cluster::close)
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("n1 has failed")
                .hasRootCauseMessage("out of luck");
        assertThat(open).hasValue(0);
    }

    @Test
    void expectedFailureIsReturnedAndTheNodeCanRestart() {
        try (TestCluster<Fragile> cluster = TestCluster.start(1, Fragile::new)) {
            failTheOnlyNode(cluster);
            assertThat(cluster.awaitFailure(N1)).hasRootCauseMessage("out of luck");
            assertThat(open).hasValue(0);
            assertThat(cluster.restart(N1).failure()).isEmpty();
        }
    }

    @Test
    void severalNodesMayBeExpectedToFail() {
        Set<NodeId> doomed = ConcurrentHashMap.newKeySet();
        PerNode<Echo> machines = id -> new Echo() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                if (doomed.contains(id)) {
                    throw new IllegalStateException("out of luck");
                }
                return command;
            }
        };
        try (TestCluster<Echo> cluster = TestCluster.builder(5, machines).start()) {
            List<RaftNode> two = cluster.followers().subList(0, 2);
            two.forEach(node -> doomed.add(node.id()));
            Leaders.ask(cluster::leader, leader -> leader.propose(Bytes.utf8("a")));
            // A wait of the cluster would end at the first failure.
            Eventually.holds(
                    "both fail",
                    () -> two.stream().allMatch(node -> node.failure().isPresent()));

            two.forEach(node -> assertThat(cluster.awaitFailure(node.id())).hasRootCauseMessage("out of luck"));
        }
    }

    @Test
    void requestThatFailsUnderOneLeaderIsNotRepeated() {
        AtomicInteger requests = new AtomicInteger();
        try (TestCluster<Echo> cluster = TestCluster.start(1, Echo::new)) {
            assertThatThrownBy(() -> Leaders.ask(cluster::leader, leader -> {
                        requests.incrementAndGet();
                        return leader.administration().transferLeadership(N2);
                    }))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageStartingWith("a request has failed under n1");
        }
        assertThat(requests).hasValue(1);
    }

    @Test
    void nodeThatTheTestHasClosedCanRestart() {
        try (TestCluster<Fragile> cluster = TestCluster.start(1, Fragile::new)) {
            cluster.node(N1).close();
            cluster.restart(N1);
            assertThat(open).hasValue(1);
        }
    }

    @Test
    void startThatFailsClosesAllThatWasOpened() {
        TestClusterBuilder<Fragile> builder = TestCluster.builder(3, id -> new Fragile())
                .log(id -> {
                    if (id.equals(N2)) {
                        throw new IOException("no such directory");
                    }
                    return new MemoryLogStore();
                });
        assertThatIllegalStateException()
                .isThrownBy(builder::start)
                .withMessageStartingWith("the log of n2 cannot be created")
                .withCauseInstanceOf(IOException.class);
        assertThat(open).hasValue(0);
    }

    @Test
    void transportThatTheClusterCannotCutIsRefused() {
        TestClusterBuilder<Fragile> builder = TestCluster.builder(1, id -> new Fragile())
                .configure((id, node) -> node.transport(new MemoryNetwork().transport(id)));
        assertThatIllegalStateException().isThrownBy(builder::start).withMessageContaining("replaced the transport");
        assertThat(open).hasValue(0);
    }

    @Test
    void partThatCannotBeClosedFailsCloseAfterAllOthersAreClosed() {
        TestCluster<Fragile> cluster = TestCluster.start(3, Fragile::new);
        isBroken.set(true);
        assertThatThrownBy(cluster::close)
                .hasMessageStartingWith("n1 cannot be closed")
                .hasRootCauseMessage("out of space");
        assertThat(open).hasValue(0);
    }
}
