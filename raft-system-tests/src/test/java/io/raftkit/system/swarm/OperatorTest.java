package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.host.Deployment;
import io.raftkit.testkit.simulation.host.HostPlan;
import io.raftkit.testkit.simulation.host.HostWorld;
import io.raftkit.testkit.simulation.host.HostsUnderTest;
import io.raftkit.testkit.simulation.run.Pace;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OperatorTest {
    private static final NodeId N1 = NodeId.of("n1");

    @Test
    void startsAHostThatHasNoReplicaYet() {
        HostWorld world = oneHostWithOneGroup();
        Swarm swarm = new Swarm(0, Set.of(), new Coverage());
        swarm.begin(world.machines(), 0);
        swarm.operator.makeHealthy();

        world.recreate(world.groups().get(0));
        world.stop(N1);
        assertThat(world.groups().get(0).servers()).isEmpty();
        swarm.operator.makeHealthy();

        assertThat(world.groups().get(0).servers()).containsExactly(N1);
    }

    private static HostWorld oneHostWithOneGroup() {
        var plan = new HostPlan(
                ClusterSettings.healthy(1),
                HostLimits.DEFAULTS,
                1,
                1,
                0,
                Map.of(),
                HardwareFaults.Rates.NONE,
                Pace.NONE,
                false);
        var underTest = new HostsUnderTest(SystemUnderTest.standard(), false, null, null);
        var random = new SplittableRandom(0);
        return HostWorld.startManaged(new Deployment(0, plan, underTest, "run this test", random.split()), random);
    }
}
