package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lease reads at the leader, which the apply loop answers without a step of the core. */
class LeaseReadsTest {
    private static final Duration LEASE = Duration.ofMillis(500);

    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");
    private final RaftNode leader = cluster.leader();

    @BeforeEach
    void grantLease() {
        cluster.get(leader.administration().changeMembers(now -> now.withLeaseMillis((int) LEASE.toMillis())));
        cluster.pass(LEASE);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private CompletableFuture<Bytes> read() {
        return leader.query(Bytes.EMPTY, Consistency.LEASE);
    }

    /** Whether a read succeeds before any time passes. */
    private boolean isAnsweredAtOnce() {
        CompletableFuture<Bytes> answer = read();
        cluster.loop.run();
        return answer.isDone() && !answer.isCompletedExceptionally();
    }

    @Test
    void aReadTakesOneTask() {
        CompletableFuture<Bytes> answer = read();
        cluster.loop.step();
        assertThat(answer).isCompleted();
    }

    @Test
    void aReadSeesTheWriteThatAnyNodeHasJustAcknowledged() {
        StringBuilder written = new StringBuilder();
        for (String id : new String[] {"n1", "n2", "n3"}) {
            CompletableFuture<Bytes> answer =
                    cluster.node(id).propose(Bytes.utf8(id)).thenCompose(result -> read());
            assertThat(cluster.text(answer)).isEqualTo(written.append(id).toString());
        }
    }

    @Test
    void anIsolatedLeaderAnswersOnlyWhileItsLeaseLasts() {
        cluster.network.disconnect(leader.id());
        assertThat(isAnsweredAtOnce()).isTrue();
        cluster.pass(LEASE);
        assertThat(isAnsweredAtOnce()).isFalse();
    }

    @Test
    void aSuspensionEndsTheLeaseBeforeTheCoreNoticesIt() {
        cluster.network.disconnect(leader.id());
        cluster.loop.suspended(LEASE);
        assertThat(isAnsweredAtOnce()).isFalse();
    }

    @Test
    void aReadWhoseLeaseExpiresWhileItWaitsAsksAQuorum() {
        cluster.get(leader.propose(Bytes.utf8("a")));
        CompletableFuture<Bytes> answer = read();
        cluster.loop.suspended(LEASE);
        cluster.loop.step();
        assertThat(answer).isNotDone();
        assertThat(cluster.text(answer)).isEqualTo("a");
    }

    @Test
    void aHandoverEndsTheLeaseEarly() {
        long before = cluster.loop.nanoTime();
        cluster.get(leader.administration().transferLeadership());
        cluster.network.disconnect(leader.id());
        cluster.get(cluster.leader().propose(Bytes.utf8("a")));
        assertThat(cluster.loop.nanoTime() - before).isLessThan(LEASE.toNanos() / 2);
        assertThat(isAnsweredAtOnce()).isFalse();
    }
}
