package io.raftkit.testkit.simulation.fault;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Injects grey failures, which nodes perceive differently: partial and one-way partitions, disks that hang while the
 * node keeps sending heartbeats, connections that close without a reason, and crashes that no peer notices.
 */
public final class GreyFailures implements Observer {
    /**
     * Mean intervals in nanoseconds, 0 for never, and probabilities.
     *
     * @param partitionNanos between changes of a partial partition
     * @param hangNanos between hanging disks
     * @param disconnectNanos between connections that close although both nodes are up
     * @param noticed probability that a peer notices a crash by its closed connection
     * @param trigger probability of a fault at a node in transition, as {@link TransitionDetector} defines it
     */
    public record Rates(long partitionNanos, long hangNanos, long disconnectNanos, double noticed, double trigger) {
        /** No grey failures. */
        public static final Rates NONE = new Rates(0, 0, 0, 0, 0);

        /** Draws random rates; the intervals are multiples of the election timeout {@code timeout}. */
        public static Rates draw(RandomGenerator random, long timeout) {
            return new Rates(
                    Draw.zeroOrOneOf(random, 5 * timeout, 20 * timeout),
                    Draw.zeroOrOneOf(random, 10 * timeout, 40 * timeout),
                    Draw.zeroOrOneOf(random, timeout, 10 * timeout),
                    Draw.zeroOrOneOf(random, 0.5, 0.9, 1.0),
                    Draw.zeroOrOneOf(random, 0.01, 0.03, 0.1));
        }
    }

    /** The directions in which a node is isolated. */
    private enum Direction {
        IN(" receives no messages"),
        OUT(" cannot send messages"),
        /** The peers' connections to the node also close, so that it looks crashed. */
        BOTH(" is disconnected from all peers");

        private final String text;

        Direction(String text) {
            this.text = text;
        }
    }

    private static final int MAX_HANG_TIMEOUTS = 20;
    private static final int MAX_PAUSE_TIMEOUTS = 5;

    private final SimulatedCluster cluster;
    private final Rates rates;
    private final SplittableRandom random;
    private final Nemesis nemesis;
    private boolean stopped;

    /** Schedules the first faults. Crashes go through {@code nemesis}, which restarts the nodes. */
    public GreyFailures(SimulatedCluster cluster, Rates rates, Nemesis nemesis, SplittableRandom random) {
        this.cluster = cluster;
        this.rates = rates;
        this.nemesis = nemesis;
        this.random = random;
        repeat(rates.partitionNanos(), this::changeNetwork);
        repeat(rates.hangNanos(), () -> hang(anyNode()));
        repeat(rates.disconnectNanos(), this::closeConnection);
    }

    /** Stops injecting faults. */
    public void stop() {
        stopped = true;
    }

    private void repeat(long meanNanos, Runnable fault) {
        if (meanNanos > 0) {
            cluster.time().schedule(Draw.exponential(random, meanNanos), VirtualTime.Owner.SIMULATION, () -> {
                if (!stopped) {
                    fault.run();
                    repeat(meanNanos, fault);
                }
            });
        }
    }

    private long timeout() {
        return cluster.settings().electionTimeout();
    }

    private List<NodeId> shuffled() {
        List<NodeId> ids = new ArrayList<>();
        cluster.nodes().stream().filter(SimulatedNode::hasEverStarted).forEach(node -> ids.add(node.id()));
        Collections.shuffle(ids, new Random(random.nextLong()));
        return ids;
    }

    /** Draws a node: in half of all cases a leader, whose faults have the largest effect, otherwise any started one. */
    private NodeId anyNode() {
        List<NodeId> leaders = new ArrayList<>();
        for (SimulatedNode node : cluster.nodes()) {
            if (node.status().map(NodeStatus::isLeader).orElse(false)) {
                leaders.add(node.id());
            }
        }
        boolean any = leaders.isEmpty() || random.nextBoolean();
        return any ? shuffled().getFirst() : leaders.get(random.nextInt(leaders.size()));
    }

    private void hang(NodeId id) {
        long hang = Draw.one(random, timeout() / 2, 2 * timeout(), 5 * timeout(), MAX_HANG_TIMEOUTS * timeout());
        cluster.inject(
                FaultKind.HANG,
                () -> String.format(Locale.ROOT, "the disk of %s hangs for %.3f s", id, hang / 1e9),
                () -> cluster.node(id).hang(cluster.time().now() + hang));
    }

    private void closeConnection() {
        List<NodeId> ids = shuffled();
        if (ids.size() > 1) {
            NodeId peer = anyNode();
            ids.remove(peer);
            NodeId node = ids.getFirst();
            cluster.inject(
                    FaultKind.ALARM,
                    () -> "the connection from " + node + " to " + peer + " closes although both are up",
                    () -> cluster.network().disconnect(node, peer, 0));
        }
    }

    @Override
    public void ended(NodeView node) {
        for (SimulatedNode peer : cluster.nodes()) {
            if (!stopped && peer.isUp() && Draw.chance(random, rates.noticed())) {
                long delay = Draw.exponential(random, timeout() / 20);
                cluster.network().disconnect(peer.id(), node.id(), delay);
            }
        }
    }

    private void changeNetwork() {
        cluster.restoreLinks();
        List<NodeId> ids = shuffled();
        switch (random.nextInt(6)) {
            case 0 -> bridge(ids);
            case 1 -> ring(ids);
            case 2 -> isolate(Direction.IN, anyNode(), ids);
            case 3 -> isolate(Direction.OUT, anyNode(), ids);
            case 4 -> isolate(Direction.BOTH, anyNode(), ids);
            default -> cluster.note("all links work again");
        }
    }

    /** Cuts the nodes into two halves that can communicate only through one node. */
    private void bridge(List<NodeId> ids) {
        int half = ids.size() / 2;
        String what =
                "partial partition: " + ids.subList(0, half) + " reach the other nodes only through " + ids.get(half);
        cluster.inject(FaultKind.CUT, () -> what, () -> {
            for (NodeId one : ids.subList(0, half)) {
                for (NodeId other : ids.subList(Math.min(half + 1, ids.size()), ids.size())) {
                    cluster.network().cut(one, other);
                    cluster.network().cut(other, one);
                }
            }
        });
    }

    /** Arranges the nodes in a ring in which each reaches a majority, but no two reach the same one. */
    private void ring(List<NodeId> ids) {
        cluster.inject(
                FaultKind.CUT,
                () -> "partial partition: each node reaches only its neighbours in the ring " + ids,
                () -> cutToRing(ids));
    }

    private void cutToRing(List<NodeId> ids) {
        int size = ids.size();
        int reach = (size / 2 + 1) / 2; // neighbours on each side: together with the node itself just a majority
        for (int one = 0; one < size; one++) {
            for (int other = 0; other < size; other++) {
                int distance = Math.min(Math.floorMod(one - other, size), Math.floorMod(other - one, size));
                if (distance > reach) {
                    cluster.network().cut(ids.get(one), ids.get(other));
                }
            }
        }
    }

    private void isolate(Direction direction, NodeId id, List<NodeId> others) {
        cluster.inject(FaultKind.CUT, () -> id + direction.text, () -> cutOff(direction, id, others));
    }

    private void cutOff(Direction direction, NodeId id, List<NodeId> others) {
        if (direction != Direction.OUT) {
            others.forEach(other -> cluster.network().cut(other, id));
        }
        if (direction != Direction.IN) {
            others.forEach(other -> cluster.network().cut(id, other));
        }
        if (direction == Direction.BOTH) {
            others.stream()
                    .filter(other -> !other.equals(id))
                    .forEach(other -> cluster.network().disconnect(other, id, 0));
        }
    }

    /** May inject a fault at a node that {@link TransitionDetector} has reported. */
    public void onTransition(NodeId id) {
        if (!stopped && Draw.chance(random, rates.trigger())) {
            switch (random.nextInt(6)) {
                case 0 -> nemesis.crashAndRestart(id);
                case 1 -> pause(id);
                case 2 -> hang(id);
                case 3 -> isolateTemporarily(Direction.IN, id);
                case 4 -> isolateTemporarily(Direction.OUT, id);
                default -> isolateTemporarily(Direction.BOTH, id);
            }
        }
    }

    private void pause(NodeId id) {
        long pause = timeout() + random.nextLong((MAX_PAUSE_TIMEOUTS - 1) * timeout());
        cluster.pause(cluster.node(id), pause);
    }

    private void isolateTemporarily(Direction direction, NodeId id) {
        List<NodeId> others = shuffled();
        long nanos = Draw.exponential(random, 3 * timeout());
        cluster.inject(FaultKind.CUT, () -> id + direction.text + " for a while", () -> {
            cutOff(direction, id, others);
            cluster.time().schedule(nanos, VirtualTime.Owner.SIMULATION, () -> cluster.restoreLinks(id));
        });
    }
}
