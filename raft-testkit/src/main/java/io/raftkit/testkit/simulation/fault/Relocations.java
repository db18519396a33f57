package io.raftkit.testkit.simulation.fault;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Restarts nodes at other addresses, one by one or all at once, and may start one initial member with a wrong list of
 * members. A node is then reachable only by nodes that have its address.
 */
public final class Relocations {
    private static final int FIRST_PORT = 8000;
    private static final int TIMEOUTS_UNTIL_CORRECTED = 20;

    private final SimulatedCluster cluster;
    private final long downNanos;
    private final SplittableRandom random;
    private int lastPort = FIRST_PORT;
    private boolean stopped;

    /**
     * Schedules the first move, in a third of the seeds.
     *
     * @param seed seed of the random numbers of this injector; 0 for no moves
     * @param downNanos mean time that a node is down while it moves
     */
    public Relocations(SimulatedCluster cluster, long seed, long downNanos) {
        this.cluster = cluster;
        this.downNanos = downNanos;
        this.random = new SplittableRandom(seed).split();
        if (seed != 0 && random.nextInt(3) == 0) {
            cluster.bootstrap().useRealAddresses();
            cluster.network().requireAddresses();
            if (random.nextBoolean()) {
                startWithDifferentLists();
            }
            repeat(Draw.one(random, 10, 30, 100) * cluster.settings().electionTimeout());
        }
    }

    /** Moves no more nodes, and corrects all lists of members. */
    public void stop() {
        stopped = true;
        cluster.bootstrap().correctLists();
    }

    private void later(long delayNanos, Runnable task) {
        cluster.time().schedule(delayNanos, VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private void repeat(long meanNanos) {
        later(Draw.exponential(random, meanNanos), () -> {
            List<SimulatedNode> all = cluster.nodes().stream()
                    .filter(SimulatedNode::hasEverStarted)
                    .toList();
            (random.nextInt(4) == 0 ? all : List.of(any(all))).forEach(this::move);
            repeat(meanNanos);
        });
    }

    private void move(SimulatedNode node) {
        String address = node.id() + ":" + ++lastPort;
        long down = Draw.exponential(random, downNanos);
        cluster.inject(FaultKind.CRASH, () -> node.id() + " moves to " + address, () -> {
            cluster.note(node.id() + " moves to " + address);
            cluster.bootstrap().move(node.id(), address);
            cluster.crash(node.id());
            later(down, node::start);
        });
    }

    /**
     * Gives one node a list of members with a wrong address, a member too many, or one too few. The list is corrected
     * later, and the node restarts if it has not joined the cluster by then.
     */
    private void startWithDifferentLists() {
        List<Endpoint> right = cluster.bootstrap().first().endpoints();
        NodeId reader = any(right).id();
        List<Endpoint> wrong = new ArrayList<>(right);
        List<Endpoint> others =
                right.stream().filter(member -> !member.id().equals(reader)).toList();
        int kind = random.nextInt(3);
        if (kind == 0 || others.isEmpty()) {
            wrong.add(Endpoint.parse("n0=n0:7000"));
        } else if (kind == 1 && others.size() > 1) {
            wrong.remove(any(others));
        } else {
            NodeId misprinted = any(others).id();
            wrong.replaceAll(member -> member.id().equals(misprinted) ? new Endpoint(misprinted, "typo:7000") : member);
        }
        long wait = Draw.exponential(
                random, TIMEOUTS_UNTIL_CORRECTED * cluster.settings().electionTimeout());
        cluster.inject(FaultKind.CRASH, () -> reader + " is given the members " + wrong, () -> {
            cluster.bootstrap().startWith(reader, wrong);
            later(wait, () -> correct(cluster.node(reader)));
        });
    }

    private void correct(SimulatedNode node) {
        cluster.note(node.id() + " is given the right members");
        cluster.bootstrap().correctLists();
        boolean waits = node.status()
                .map(NodeStatus::role)
                .filter(ServerRole.NEWCOMER::equals)
                .isPresent();
        if (waits) {
            node.stop();
            node.start();
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
