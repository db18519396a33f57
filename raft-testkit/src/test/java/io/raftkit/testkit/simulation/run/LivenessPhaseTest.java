package io.raftkit.testkit.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node may stop during the liveness phase: if a sync failed while it was paused, it notices that only when the faults
 * have ended.
 */
class LivenessPhaseTest {
    private static final long SECOND = 1_000_000_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedCluster cluster = new SimulatedCluster(
            1, ClusterSettings.healthy(3), SystemUnderTest.standard(), FaultSchedule.everything(), "", random.split());

    @Test
    void aReadWaitsForANodeThatRestarts() {
        SimulatedNode follower = followerThatStopsAtItsNextWrite();
        follower.faults()
                .onBreakdown(() -> cluster.time().schedule(SECOND, VirtualTime.Owner.SIMULATION, follower::start));

        runLivenessPhase();

        assertThat(cluster.counters().breakdowns).isEqualTo(1);
        assertThat(follower.isUp()).isTrue();
    }

    @Test
    void aNodeThatStaysDownIsReported() {
        SimulatedNode follower = followerThatStopsAtItsNextWrite();

        assertThatThrownBy(this::runLivenessPhase)
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("property: Liveness", "a successful read at " + follower.id());
    }

    @ParameterizedTest
    @CsvSource({
        "DAMAGE, without such a fault",
        "OTHER_CLUSTER, without such a fault",
        "REPLICAS_DIFFER, without such a fault",
        "VOTER_GONE, outlasts all faults",
        "SNAPSHOTS_FAIL, outlasts all faults"
    })
    @Tag("full")
    void aFalseRiskIsReported(Risk.Kind kind, String finding) {
        cluster.start();
        cluster.run(5 * SECOND, () -> false);
        cluster.node(NodeId.of("n1")).raft().orElseThrow().addRiskSource(() -> List.of(new Risk(kind, "false")));

        assertThatThrownBy(this::runLivenessPhase).hasMessageContainingAll("property: Honest Health", finding);
    }

    private SimulatedNode followerThatStopsAtItsNextWrite() {
        cluster.start();
        cluster.run(5 * SECOND, () -> false);
        SimulatedNode follower = cluster.nodes().stream()
                .filter(node -> !node.isLeading())
                .findFirst()
                .orElseThrow();
        follower.faults().failNextSync();
        return follower;
    }

    private void runLivenessPhase() {
        Workload none = new Workload(cluster, RunPlan.draw(random.split()).withClients(0), random.split());
        new LivenessPhase(cluster, none, LivenessCore.all(cluster), 0, random).run();
    }
}
