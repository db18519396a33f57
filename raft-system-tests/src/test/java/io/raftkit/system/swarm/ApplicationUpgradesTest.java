package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import java.util.EnumSet;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ApplicationUpgradesTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");

    private final Coverage coverage = new Coverage();
    private final Swarm swarm = new Swarm(
            0,
            EnumSet.of(
                    FeatureKind.SCHEMAS, FeatureKind.STATE_ON_DISK, FeatureKind.UPGRADES, FeatureKind.VARYING_RESULTS),
            coverage);
    private final SimulatedCluster cluster = new SimulatedCluster(
            0,
            ClusterSettings.healthy(3),
            SystemUnderTest.standard().withExtension(swarm),
            FaultSchedule.everything(),
            "run this test",
            new SplittableRandom(0));

    @Test
    void aNodeWhoseOnlyPeerWasInTheMinorityStopsAndIsUpgradedAfterASnapshot() {
        Group group = startWithN3InTheMinority();
        NodeStatus leader = group.leader().orElseThrow().status();
        cluster.adminRequests()
                .change(cluster.node(leader.id()), leader.configuration().without(N2), leader.configurationIndex());
        swarm.operator.makeHealthy();

        swarm.finish();

        assertThat(coverage.exemptions()).contains("1 " + Exemption.PEERS_IN_MINORITY);
        assertThat(group.levels().application()).isEqualTo(2);
    }

    @Test
    void aNodeWithAPeerOfTheMajorityDoesNotStop() {
        Group group = startWithN3InTheMinority();

        swarm.finish();

        assertThat(coverage.exemptions()).contains("0 " + Exemption.PEERS_IN_MINORITY);
        assertThat(group.levels().application()).isEqualTo(2);
    }

    /** Version 2 removes a command, which n1 must replay because the commit at its stop fails. */
    private Group startWithN3InTheMinority() {
        Application application = swarm.application;
        swarm.begin(cluster, 1); // the fault phase ends before its first action
        application.hasRows = false; // equal rows would clear n3
        application.second = Release.REMOVES_COMMAND;
        application.wording = machine -> machine.equals(N3) ? " balance" : " balanse";
        AtomicBoolean hasFailed = new AtomicBoolean();
        application.onCommit.add(() -> {
            if (application.versionOn(N1) == 2 && !hasFailed.getAndSet(true)) {
                throw new IllegalStateException("the commit at the stop fails");
            }
        });
        cluster.start();
        swarm.afterFaults(() -> {});
        Group group = swarm.world().groups().get(0);
        Divergence.letMembersCompare(swarm, group, 30); // longer than the commit interval, so no commit is pending
        assertThat(group.node(N3).orElseThrow().health().reason()).contains("n3 differs from n1 and n2");
        return group;
    }
}
