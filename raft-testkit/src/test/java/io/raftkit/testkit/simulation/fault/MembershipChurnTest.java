package io.raftkit.testkit.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MembershipChurnTest {
    private static final long SECOND = 1_000_000_000;

    private final SimulatedCluster cluster = new SimulatedCluster(
            1,
            ClusterSettings.healthy(3),
            SystemUnderTest.standard(),
            FaultSchedule.everything(),
            "",
            new SplittableRandom(1));

    @Test
    void requestsStayBelowTheLimitOfANodeThatCannotAnswer() {
        cluster.start();
        pass(5 * SECOND);
        cluster.nodes().forEach(node -> cluster.pause(node, 2 * SECOND));
        var flood = new MembershipChurn.Plan(Set.of(MembershipChurn.Kind.TRANSFER), SECOND / 5_000, 0);
        MembershipChurn churn = new MembershipChurn(cluster, flood, SECOND, new SplittableRandom(1));

        pass(SECOND);
        assertThat(cluster.adminRequests().pending()).isEqualTo(MembershipChurn.MAX_UNANSWERED);

        churn.stop();
        pass(10 * SECOND);
        assertThat(cluster.adminRequests().pending()).isZero();
    }

    private void pass(long nanos) {
        cluster.run(cluster.time().now() + nanos, () -> false);
    }
}
