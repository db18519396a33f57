package io.raftkit.testkit.simulation.fault;

import io.raftkit.model.Levels;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.SplittableRandom;

/**
 * Restarts each node once, with the newest feature level. Until their restart, all nodes support the same lower level.
 */
public final class Upgrades {
    private final SimulatedCluster cluster;
    private boolean stopped;

    /**
     * Schedules the upgrades.
     *
     * @param meanNanos mean time until a node is upgraded; 0 if all have the new version from the start
     * @param downNanos mean time that a node is down
     */
    public Upgrades(SimulatedCluster cluster, long meanNanos, long downNanos, SplittableRandom random) {
        this.cluster = cluster;
        int before = random.nextInt(Levels.NEWEST);
        for (SimulatedNode node : cluster.nodes()) {
            if (meanNanos > 0) {
                node.newestFeatures(before);
                long down = Draw.exponential(random, downNanos);
                boolean crashes = random.nextBoolean();
                later(Draw.exponential(random, meanNanos), () -> upgrade(node, down, crashes));
            }
        }
    }

    /** Upgrades no more nodes; those that start from now on have the new version. */
    public void stop() {
        stopped = true;
        cluster.nodes().forEach(node -> node.newestFeatures(Levels.NEWEST));
    }

    private void later(long delayNanos, Runnable task) {
        cluster.time().schedule(delayNanos, VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private void upgrade(SimulatedNode node, long down, boolean crashes) {
        if (cluster.isCalm()) {
            later(cluster.settings().electionTimeout(), () -> upgrade(node, down, crashes));
            return;
        }
        cluster.inject(FaultKind.CRASH, () -> node.id() + " is upgraded", () -> {
            cluster.note(node.id() + " is upgraded");
            node.newestFeatures(Levels.NEWEST);
            if (node.isUp()) {
                if (crashes) {
                    cluster.crash(node.id());
                } else {
                    node.stop();
                }
                later(down, node::start);
            }
        });
    }
}
