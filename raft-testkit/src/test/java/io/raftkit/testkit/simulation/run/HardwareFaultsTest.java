package io.raftkit.testkit.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.MachineFaults;
import io.raftkit.testkit.simulation.environment.ThrottledLink;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Each hardware fault has its effect, and a majority of the nodes recovers for the liveness phase. */
class HardwareFaultsTest {
    private static final long SECOND = 1_000_000_000;
    private static final NodeId N1 = NodeId.of("n1");

    @Test
    void aNodeStopsWhenASyncFails() {
        SimulatedCluster cluster = cluster(3);
        SimulatedNode leader = leader(cluster);
        leader.faults().failNextSync();
        ClientRequest write = cluster.propose(leader, cluster.anyCommand(new SplittableRandom(1)), done -> {});

        assertThat(cluster.run(cluster.time().now() + SECOND, () -> !leader.isUp()))
                .isTrue();
        assertThat(write.outcome()).isNotEqualTo(ClientRequest.Outcome.PENDING);
        assertThat(cluster.counters().breakdowns).isEqualTo(1);
        assertThat(cluster.run(
                        cluster.time().now() + 5 * SECOND,
                        () -> cluster.nodes().stream().anyMatch(SimulatedNode::isLeading)))
                .isTrue();
    }

    @Test
    void aNodeStopsOnAFullDiskAndCanRestartWhenThereIsSpace() {
        SimulatedCluster cluster = cluster(3);
        SimulatedNode leader = leader(cluster);
        leader.faults().fill(cluster.time().now() + 2 * SECOND);
        cluster.propose(leader, cluster.anyCommand(new SplittableRandom(1)), done -> {});
        assertThat(cluster.run(cluster.time().now() + SECOND, () -> !leader.isUp()))
                .isTrue();

        cluster.run(cluster.time().now() + 3 * SECOND, () -> false);
        leader.start();

        assertThat(cluster.run(cluster.time().now() + 5 * SECOND, () -> agree(cluster, 3)))
                .isTrue();
    }

    @Test
    void aNodeDoesNotStartWithACorruptLog() {
        SimulatedCluster cluster = cluster(3);
        SimulatedNode node = cluster.node(N1);
        cluster.crash(N1);
        node.faults().corrupt(MachineFaults.Corruption.LOG);

        node.start();

        assertThat(node.isUp()).isFalse();
        assertThat(cluster.counters().breakdowns).isEqualTo(1);
    }

    @Test
    void writesSucceedAfterJumpsOfTheWallClock() {
        SimulatedCluster cluster = cluster(3);
        for (long step : new long[] {-3_600_000, 7_200_000, -7_200_000}) {
            SimulatedNode leader = leader(cluster);
            leader.faults().stepClock(step);
            ClientRequest write = cluster.propose(leader, cluster.anyCommand(new SplittableRandom(1)), done -> {});
            cluster.run(cluster.time().now() + SECOND, () -> false);
            assertThat(write.outcome()).isEqualTo(ClientRequest.Outcome.OK);
        }
    }

    @Test
    void messagesOnAHalfOpenConnectionAreLost() {
        SimulatedCluster cluster = cluster(2);
        SimulatedNode leader = leader(cluster);
        NodeId other = leader.id().equals(N1) ? NodeId.of("n2") : N1;
        cluster.network().halfOpen(leader.id(), other, cluster.time().now() + SECOND / 10);
        ClientRequest write = cluster.propose(leader, cluster.anyCommand(new SplittableRandom(1)), done -> {});

        cluster.run(cluster.time().now() + SECOND / 11, () -> false);
        assertThat(write.outcome()).isEqualTo(ClientRequest.Outcome.PENDING);
        cluster.run(cluster.time().now() + SECOND, () -> false);
        assertThat(write.outcome()).isEqualTo(ClientRequest.Outcome.OK);
    }

    @Test
    void aLargeMessageOnASlowLinkDelaysLaterOnes() {
        SimulatedCluster cluster = cluster(2);
        SimulatedNode leader = leader(cluster);
        NodeId other = leader.id().equals(N1) ? NodeId.of("n2") : N1;
        long until = cluster.time().now() + 10 * SECOND;
        cluster.network().slowDown(leader.id(), other, new ThrottledLink(5_000, 2 * SECOND, until));
        long asked = cluster.time().now();
        ClientRequest write = cluster.propose(leader, Bytes.wrap(new byte[200]), done -> {});

        cluster.run(cluster.time().now() + 2 * SECOND, () -> write.outcome() != ClientRequest.Outcome.PENDING);

        assertThat(write.outcome()).isEqualTo(ClientRequest.Outcome.OK);
        assertThat(cluster.time().now() - asked).isGreaterThan(SECOND / 25);
    }

    @Test
    void aSenderIsNotifiedOnceAboutACongestedLink() {
        SimulatedCluster cluster = cluster(2);
        SimulatedNode leader = leader(cluster);
        NodeId other = leader.id().equals(N1) ? NodeId.of("n2") : N1;
        cluster.network()
                .slowDown(
                        leader.id(),
                        other,
                        new ThrottledLink(1_000, SECOND / 10, cluster.time().now() + SECOND));
        List<ClientRequest> writes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            writes.add(cluster.propose(leader, Bytes.wrap(new byte[200]), done -> {}));
            cluster.run(cluster.time().now() + SECOND / 500, () -> false);
        }

        assertThat(cluster.network().congestions()).isEqualTo(1);
        cluster.run(cluster.time().now() + 3 * SECOND, () -> false);
        assertThat(writes).allMatch(write -> write.outcome() == ClientRequest.Outcome.OK);
    }

    /** However many nodes stay broken, every configuration keeps a majority. */
    @Test
    void aMajorityRecoversForTheLivenessPhase() {
        TreeSet<Integer> left = new TreeSet<>();
        for (long seed = 0; seed < 30; seed++) {
            SimulatedCluster cluster = cluster(5);
            LivenessCore core = LivenessCore.some(cluster, new SplittableRandom(seed));
            List<NodeId> broken = cluster.nodes().stream()
                    .map(SimulatedNode::id)
                    .filter(id -> !core.contains(id))
                    .toList();
            Configuration members = cluster.oracles()
                    .committedLog()
                    .configurations()
                    .lastEntry()
                    .getValue();
            assertThat(members.voters()).hasSize(5);
            left.add(broken.size());
        }
        assertThat(left).containsExactly(1, 2);
    }

    private static SimulatedCluster cluster(int members) {
        SimulatedCluster cluster = new SimulatedCluster(
                1,
                ClusterSettings.healthy(members),
                SystemUnderTest.standard(),
                FaultSchedule.everything(),
                "",
                new SplittableRandom(7));
        cluster.start();
        assertThat(cluster.run(Duration.ofSeconds(10).toNanos(), () -> agree(cluster, members)))
                .isTrue();
        return cluster;
    }

    private static boolean agree(SimulatedCluster cluster, int members) {
        long applied = cluster.oracles().committedLog().lastIndex();
        long count = cluster.nodes().stream()
                .flatMap(node -> node.status().stream())
                .filter(status -> applied > 0 && status.leader() != null && status.lastApplied() == applied)
                .count();
        return count == members;
    }

    private static SimulatedNode leader(SimulatedCluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.status().map(NodeStatus::isLeader).orElse(false))
                .findFirst()
                .orElseThrow();
    }
}
