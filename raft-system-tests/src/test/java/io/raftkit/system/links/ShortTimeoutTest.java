package io.raftkit.system.links;

import static io.raftkit.system.links.LinkChecks.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.system.swarm.ClusterWorld;
import io.raftkit.system.swarm.Group;
import io.raftkit.system.swarm.TcpLinks;
import io.raftkit.system.swarm.World;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The callers of a follower send 20 % more than its link carries, and {@code requestTimeout} is one second. */
@Tag("full")
class ShortTimeoutTest {
    private static final int BYTES_PER_SECOND = 1_250_000;
    private static final int COMMANDS_PER_SECOND = 60;
    private static final int COMMANDS = 30 * COMMANDS_PER_SECOND;

    @Test
    void theExcessIsRefusedSoThatMostCommandsSucceed() {
        World world = start();
        Group group = world.groups().getFirst();
        assertThat(world.run(60 * SECOND, () -> group.commitIndex() > 0)).isTrue();
        world.run(5 * SECOND, () -> false);
        NodeId leader = group.leader().orElseThrow().id();
        NodeId follower = group.servers().stream()
                .filter(server -> !server.equals(leader))
                .findFirst()
                .orElseThrow();

        Bytes command = Bytes.wrap(new byte[BYTES_PER_SECOND * 6 / 5 / COMMANDS_PER_SECOND]);
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            Runnable send = () -> group.propose(follower, command, request -> outcomes.add(request.outcome()));
            world.machines().time().schedule(i * SECOND / COMMANDS_PER_SECOND, VirtualTime.Owner.SIMULATION, send);
        }
        assertThat(world.run(60 * SECOND, () -> outcomes.size() == COMMANDS)).isTrue();

        List<Outcome> later = outcomes.subList(COMMANDS / 2, COMMANDS);

        assertThat(Collections.frequency(later, Outcome.OK)).isGreaterThan(later.size() / 2);
    }

    private static World start() {
        ClusterSettings settings = ClusterSettings.healthy(3)
                .withCalmHardware()
                .with(RaftConfig.builder().requestTimeout(Duration.ofSeconds(1)).build());
        SystemUnderTest system = SystemUnderTest.standard().withMachines(_ -> new Counter());
        var cluster =
                new SimulatedCluster(0, settings, system, FaultSchedule.everything(), "", new SplittableRandom(0));
        cluster.start();
        World world = new ClusterWorld(cluster);
        world.machines().network().carryBy(new TcpLinks(world.machines().time(), BYTES_PER_SECOND, SECOND / 4_000));
        return world;
    }
}
