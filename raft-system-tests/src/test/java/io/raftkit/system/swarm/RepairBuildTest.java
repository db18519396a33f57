package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import java.util.EnumSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RepairBuildTest {
    private static final NodeId N1 = NodeId.of("n1");

    private final Swarm swarm = new Swarm(
            0,
            EnumSet.of(
                    FeatureKind.SCHEMAS, FeatureKind.STATE_ON_DISK, FeatureKind.UPGRADES, FeatureKind.CORRUPT_STATES),
            new Coverage());
    private final SimulatedCluster cluster = new SimulatedCluster(
            0,
            ClusterSettings.healthy(1),
            SystemUnderTest.standard().withExtension(swarm),
            FaultSchedule.everything(),
            "run this test",
            new SplittableRandom(0));

    @Test
    void operatorRepairsAnOnlyMemberThatReplaysARemovedCommand() {
        swarm.begin(cluster, 1); // the fault phase ends before its first action
        swarm.application.second = Release.REMOVES_COMMAND;
        cluster.start();
        swarm.afterFaults(() -> {});
        Group group = swarm.world().groups().get(0);
        Replica only = swarm.replica(group, N1);
        swarm.commit(group, 3);
        swarm.await(
                group,
                Operator.NO_DEAD_END,
                "no snapshot",
                only.node().orElseThrow().snapshot()::isDone);
        group.propose(N1, Release.FIRST.protocol().command(new Release.First.Wait("ann")), done -> {});
        swarm.commit(group, 3);
        swarm.operator.versions.install(N1, 2);
        swarm.operator.awaitActivation(group);

        only.corrupt(only.ofState);
        only.ofState.read();
        swarm.restart(only.machine);
        swarm.await(
                group,
                Operator.NO_DEAD_END,
                "n1 needs no repair build",
                () -> swarm.application.repairBuilds.contains(N1));

        swarm.operator.makeHealthy();
        swarm.finish();

        assertThat(only.isCorrect()).isTrue();
        assertThat(group.levels().application()).isEqualTo(2);
    }
}
