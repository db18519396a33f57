package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.RaftException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.spi.NodeListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A leader hands over its leadership before it stops. */
class GracefulStopTest {
    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");
    private final String leader = cluster.leaderId();
    private final long term = cluster.leader().status().term();

    @AfterEach
    void close() {
        cluster.close();
    }

    private Duration timeOf(Runnable action) {
        long before = cluster.loop.nanoTime();
        action.run();
        return Duration.ofNanos(cluster.loop.nanoTime() - before);
    }

    @Test
    void closedLeaderIsReplacedWithoutElectionTimeoutOrPreVote() {
        cluster.events.clear();
        assertThat(timeOf(() -> cluster.stop(leader))).isLessThan(VirtualCluster.HEARTBEAT);
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThat(cluster.leader().status().term()).isEqualTo(term + 1);
        assertThat(cluster.events).noneMatch(line -> line.contains("PRE_CANDIDATE"));
        assertThat(cluster.text(cluster.leader().propose(Bytes.utf8("a")))).startsWith("a@");
    }

    @Test
    void requestsDuringTheHandoverAreRefusedAndNameTheNextLeader() {
        CompletableFuture<Bytes> answer = cluster.leader().propose(Bytes.utf8("a"));
        cluster.stop(leader);
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThatThrownBy(answer::join).cause().isInstanceOfSatisfying(NotLeaderException.class, refusal -> {
            assertThat(refusal.leader()).contains(cluster.leader().id());
            assertThat(refusal.retry()).isEqualTo(RaftException.Retry.SAFE);
        });
    }

    @Test
    void followerStopsAtOnce() {
        assertThat(timeOf(() -> cluster.stop(cluster.follower("n1", "n2", "n3"))))
                .isZero();
    }

    @Test
    void disconnectedLeaderWaitsNoLongerThanAnElectionTimeout() {
        cluster.network.disconnect(NodeId.of(leader));
        assertThat(timeOf(() -> cluster.stop(leader)))
                .isBetween(VirtualCluster.ELECTION_TIMEOUT.dividedBy(2), VirtualCluster.ELECTION_TIMEOUT);
    }

    @Test
    void leaderStopsAtOnceAfterAllOtherVoters() {
        Stream.of("n1", "n2", "n3").filter(id -> !id.equals(leader)).forEach(cluster::stop);
        assertThat(timeOf(() -> cluster.stop(leader))).isLessThan(VirtualCluster.HEARTBEAT);
    }

    @Test
    void onlyVoterStopsAtOnce() {
        try (VirtualCluster alone = VirtualCluster.of("n1")) {
            long before = alone.loop.nanoTime();
            alone.stop("n1");
            assertThat(alone.loop.nanoTime() - before).isLessThan(VirtualCluster.HEARTBEAT.toNanos());
        }
    }

    @Test
    void nodeClosedByItsListenerDoesNotWaitForItself() {
        VirtualCluster alone = new VirtualCluster();
        RaftNode[] node = new RaftNode[1];
        Duration[] took = new Duration[1];
        node[0] = alone.start(
                "n1",
                builder -> builder.members("n1=n1").listener(new NodeListener() {
                    @Override
                    public void configurationChanged(Configuration configuration) {
                        long before = alone.loop.nanoTime();
                        node[0].close();
                        took[0] = Duration.ofNanos(alone.loop.nanoTime() - before);
                    }
                }));
        alone.pass(VirtualCluster.ELECTION_TIMEOUT);
        assertThat(took[0]).isZero();
    }
}
