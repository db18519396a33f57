package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.host.Deployment;
import io.raftkit.testkit.simulation.host.FailedMove;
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
    private static final NodeId N5 = NodeId.of("n5");

    private final SplittableRandom random = new SplittableRandom(0);

    @Test
    void startsAHostThatHasNoReplicaYet() {
        HostWorld world = HostWorld.startManaged(deployment(1), random);
        Swarm swarm = new Swarm(0, Set.of(), new Coverage());
        swarm.begin(world.machines(), 0);
        swarm.operator.makeHealthy();

        world.recreate(world.groups().get(0));
        world.stop(N1);
        assertThat(world.groups().get(0).servers()).isEmpty();
        swarm.operator.makeHealthy();

        assertThat(world.groups().get(0).servers()).containsExactly(N1);
    }

    @Test
    void replacesAHungDiskOfAnIdleGroup() {
        HostWorld world = HostWorld.startManaged(deployment(1), random);
        Swarm swarm = new Swarm(0, Set.of(), new Coverage());
        swarm.begin(world.machines(), 0);
        swarm.operator.makeHealthy();
        world.run(100 * world.machines().timeout(), () -> false);
        var faults = world.machines().all().get(0).faults();

        faults.hangForGood(true);
        swarm.operator.makeHealthy();

        assertThat(faults.hangsForGood()).isFalse();
    }

    @Test
    void replacesADiskThatBeganToHangWhileItWasFull() {
        HostWorld world = HostWorld.startManaged(deployment(1), random);
        Swarm swarm = new Swarm(0, Set.of(), new Coverage());
        swarm.begin(world.machines(), 0);
        swarm.operator.makeHealthy();
        Group group = world.groups().get(0);
        var faults = world.machines().all().get(0).faults();
        faults.fill(Long.MAX_VALUE);
        swarm.write(group);
        world.run(10 * world.machines().timeout(), () -> false);
        assertThat(group.node(N1).orElseThrow().health().cause()).isEqualTo(Cause.LOG_DISK_FULL);

        faults.hangForGood(true);
        faults.heal();
        swarm.operator.makeHealthy();

        assertThat(faults.hangsForGood()).isFalse();
    }

    @Test
    void adviceRemovesTheTargetOfAFailedMoveThatKnowsOnlyFormerMembers() {
        HostWorld world = FailedMove.strandTarget(deployment(5), random, false);
        Group group = world.groups().get(0);
        world.run(100 * world.machines().timeout(), () -> false);
        assertThat(group.node(N5).orElseThrow().health().reason()).contains("run 'raftkit host clean n5'");

        Swarm swarm = new Swarm(0, Set.of(), new Coverage());
        swarm.begin(world.machines(), 0);
        swarm.operator.makeHealthy();

        assertThat(group.servers()).containsExactly(NodeId.of("n3"), NodeId.of("n4"));
    }

    @Test
    void adviceRemovesALearnerThatKnowsOnlyFormerMembers() {
        HostWorld world = FailedMove.strandTarget(deployment(5), random, true);
        Group group = world.groups().get(0);
        world.run(100 * world.machines().timeout(), () -> false);
        assertThat(group.node(N5).orElseThrow().health().cause()).isEqualTo(Cause.NO_LEADER);

        world.stop(NodeId.of("n4"));
        world.clean(NodeId.of("n3"));
        world.clean(N5);
        world.run(100 * world.machines().timeout(), () -> false);
        assertThat(group.servers()).as("replicas without a quorum").contains(NodeId.of("n3"), N5);

        Swarm swarm = new Swarm(0, Set.of(), new Coverage());
        swarm.begin(world.machines(), 0);
        swarm.operator.makeHealthy();

        assertThat(group.servers()).containsExactly(NodeId.of("n3"), NodeId.of("n4"));
    }

    /** Hosts for one group, without faults or clients. */
    private Deployment deployment(int hosts) {
        var plan = new HostPlan(
                ClusterSettings.healthy(hosts),
                HostLimits.DEFAULTS,
                1,
                1,
                0,
                Map.of(),
                HardwareFaults.Rates.NONE,
                Pace.NONE,
                false);
        var underTest = new HostsUnderTest(SystemUnderTest.standard(), false, null, null);
        return new Deployment(0, plan, underTest, "run this test", random.split());
    }
}
