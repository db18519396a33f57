package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check passes with a correct product, in a healthy cluster of three. Even seeds outvote by results. */
class PromisedAlarmTest {
    private static Swarm start(long seed, FeatureKind feature) {
        Swarm swarm = new Swarm(seed, Set.of(FeatureKind.DIVERGENCE, feature), new Coverage());
        SimulatedCluster cluster = new SimulatedCluster(
                seed,
                ClusterSettings.healthy(3),
                SystemUnderTest.standard().withExtension(swarm),
                FaultSchedule.everything(),
                "run this test",
                new SplittableRandom(seed));
        swarm.begin(cluster, 1);
        swarm.application.isDeclared = feature == FeatureKind.SCHEMAS;
        swarm.afterFaults(() -> {});
        cluster.start();
        swarm.operator.makeHealthy();
        return swarm;
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 4, 8})
    void aMemberThatRejoinsWithAWrongStateIsRepaired(long seed) {
        Swarm swarm = start(seed, FeatureKind.REJOINING);
        Group group = swarm.standalone();
        Replica wrong = swarm.members(group).stream()
                .filter(member -> !member.node().equals(group.leader()))
                .findFirst()
                .orElseThrow();
        wrong.failsNextCommand = true;
        swarm.commit(group, 1);
        swarm.await(group, "Set-up", "no wrong state", () -> !wrong.isCorrect());
        swarm.await(group, "Set-up", "no snapshot", wrong.node().orElseThrow().snapshot()::isDone);
        swarm.world().stop(wrong.id());
        var removal =
                group.leader().orElseThrow().administration().changeMembers(members -> members.without(wrong.id()));
        swarm.await(group, "Set-up", "no removal", () -> removal.isDone() && !wrong.isMember());

        group.observers().add(new Observer() {
            @Override
            public void changed(NodeView node, NodeStatus before, NodeStatus after) {
                if (after.isLeader() && before.commitIndex() < 50 && after.commitIndex() >= 50) {
                    swarm.later(0, () -> swarm.world().start(wrong.id()));
                }
            }
        });
        PromisedAlarm.check(swarm, group, true);

        assertThat(swarm.members(group)).hasSize(3).allMatch(Replica::isCorrect);
    }
}
