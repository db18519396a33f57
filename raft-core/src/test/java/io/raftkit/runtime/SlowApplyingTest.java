package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The state machine of n3 is far behind its log, as during the restore of a large state. In virtual time. */
class SlowApplyingTest {
    private final VirtualCluster cluster = new VirtualCluster();
    private final SlowApplyLoop slow = new SlowApplyLoop();

    /** The loops of n3, and its apply loop, which can be held up. Its clock can advance within a task. */
    private final class SlowApplyLoop extends ForwardingLoop {
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean isHeldUp;
        private long nanosPerReading;
        private long extraNanos;

        SlowApplyLoop() {
            super(cluster.loop);
        }

        @Override
        public EventLoop open(String name) {
            return name.endsWith("-apply") ? this : cluster.loop;
        }

        @Override
        public void execute(Runnable task) {
            if (isHeldUp) {
                waiting.add(task);
            } else {
                cluster.loop.execute(task);
            }
        }

        void resume() {
            isHeldUp = false;
            waiting.forEach(this::execute);
            waiting.clear();
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            cluster.loop.schedule(delayNanos, () -> execute(task));
        }

        @Override
        public long nanoTime() {
            extraNanos += nanosPerReading;
            return cluster.loop.nanoTime() + extraNanos;
        }
    }

    @BeforeEach
    void start() {
        List<Endpoint> members =
                Stream.of("n1", "n2", "n3").map(VirtualCluster::endpoint).toList();
        cluster.start("n1", builder -> builder.members(members));
        cluster.start("n2", builder -> builder.members(members));
        cluster.start("n3", builder -> builder.members(members).loops(slow));
        cluster.awaitLeaderOtherThan("n3");
        slow.isHeldUp = true;
        propose();
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void propose() {
        cluster.get(cluster.leader().propose(Bytes.utf8("a")));
    }

    @Test
    void getsNoLeadershipUntilItHasCaughtUp() {
        RaftNode leader = cluster.leader();
        RaftNode behind = cluster.node("n3");

        assertThatThrownBy(() -> cluster.get(leader.administration().transferLeadership(behind.id())))
                .hasMessageContaining("n3 still restores a snapshot or applies old entries");
        assertThat(leader.status().isLeader()).isTrue();

        slow.resume();
        cluster.pass(ELECTION_TIMEOUT);
        cluster.get(leader.administration().transferLeadership(behind.id()));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(20));

        assertThat(cluster.leaderId()).isEqualTo("n3");
    }

    @Test
    void isPassedOverDespiteItsPriorityUntilItHasCaughtUp() {
        NodeStatus status = cluster.leader().status();
        Member preferred =
                status.configuration().member(NodeId.of("n3")).orElseThrow().withPriority(100);
        cluster.get(cluster.leader()
                .administration()
                .changeMembership(status.configuration().with(preferred), status.configurationIndex()));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(5));
        assertThat(cluster.leader().status().term()).isEqualTo(status.term());

        String other = cluster.follower("n1", "n2");
        cluster.get(cluster.leader().administration().transferLeadership());
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThat(cluster.leaderId()).isEqualTo(other);

        slow.resume();
        cluster.await(() -> cluster.node("n3").status().isLeader());
    }

    @Test
    void isElectedIfOnlyItHasTheLogAndThenHandsOver() {
        String other = cluster.follower("n1", "n2");
        cluster.cut(other, ELECTION_TIMEOUT.multipliedBy(3));
        propose();
        String leader = cluster.leaderId();
        cluster.cut(leader, Duration.ofHours(1));

        cluster.await(() -> cluster.node("n3").status().isLeader());
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(2));

        assertThat(cluster.leaderId()).isEqualTo(other);
        assertThat(cluster.text(cluster.leader().query(Bytes.EMPTY))).isEqualTo("aa");
    }

    @Test
    void answersQueriesWhileItAppliesABacklogThatFitsInOneBatch() {
        for (int i = 1; i < 500; i++) {
            propose();
        }
        cluster.pass(ELECTION_TIMEOUT);
        slow.nanosPerReading = Duration.ofMillis(30).toNanos();

        CompletableFuture<Bytes> meanwhile = cluster.node("n3").query(Bytes.EMPTY, Consistency.LOCAL);
        slow.resume();

        assertThat(cluster.text(meanwhile)).hasSizeBetween(1, 499);
        assertThat(cluster.text(cluster.node("n3").query(Bytes.EMPTY))).hasSize(500);
    }
}
