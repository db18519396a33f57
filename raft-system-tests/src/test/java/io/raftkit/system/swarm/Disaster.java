package io.raftkit.system.swarm;

import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.fault.Nemesis;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * New servers with the same application and features, which begin a cluster from a backup or a survivor. Its history
 * branches off that of the former cluster, so it has only the oracles that need no history, and a {@link StateHistory}.
 * The former cluster stands still until this one is closed.
 */
final class Disaster implements AutoCloseable {
    private static final Set<String> ORACLES = Set.of(
            "ElectionSafety",
            "ElectedByMajority",
            "LeaderAppendOnly",
            "LogMatching",
            "Monotonicity",
            "OneVotePerTerm",
            "DurableBeforeSent",
            "StateBehindLog");

    private static final int TIMEOUTS_WITH_FAULTS = 10;

    final SimulatedCluster cluster;
    final ClusterWorld world;
    private final Swarm swarm;
    private final World former;

    Disaster(Swarm swarm, int servers) {
        this.swarm = swarm;
        this.former = swarm.world();
        SystemUnderTest system = SystemUnderTest.standard()
                .withExtension(swarm)
                .withOracles(oracle -> ORACLES.contains(oracle.getClass().getSimpleName()));
        this.cluster = new SimulatedCluster(
                swarm.seed,
                ClusterSettings.healthy(servers),
                system,
                FaultSchedule.everything(),
                "-Draftkit.seed=" + swarm.seed,
                swarm.newRandom());
        this.world = new ClusterWorld(cluster);
        cluster.nodes().forEach(node -> swarm.application.install(node.id(), swarm.application.latest));
        swarm.enter(world);
        swarm.operator.watch();
    }

    /** After some faults, the new cluster must be healthy, and have all writes of the former one up to an entry. */
    void requireServiceWith(Group origin, long lastIndex) {
        swarm.historyOf(world).inherit(swarm.historyOf(origin), lastIndex);
        SplittableRandom random = swarm.newRandom();
        Nemesis nemesis = new Nemesis(cluster, Nemesis.Rates.draw(random, cluster.timeout(), 1), random);
        cluster.observers().add(nemesis);
        cluster.start();
        swarm.pass(TIMEOUTS_WITH_FAULTS);
        nemesis.stop();
        cluster.endFaults();
        cluster.nodes().forEach(SimulatedNode::start);
        swarm.operator.makeHealthy();
        swarm.commit(world, 3);
        swarm.await(
                world,
                Operator.NO_DEAD_END,
                "a server does not join the new cluster",
                () -> world.members().size() == cluster.nodes().size());
        swarm.operator.makeHealthy();
    }

    @Override
    public void close() {
        swarm.enter(former);
    }
}
