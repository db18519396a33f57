package io.raftkit.testkit.simulation.fault;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.LogWrite;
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
import java.util.Random;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Crashes and pauses nodes and partitions the network, at random times; also crashes nodes right after events such as a
 * vote, an election or a truncation.
 */
public final class Nemesis implements Observer {
    /**
     * Mean intervals of faults in nanoseconds; 0 for never.
     *
     * @param crashNanos between crashes
     * @param partitionNanos between changes of the network
     * @param pauseNanos between pauses of a node
     * @param trigger probability that a node crashes right after an event such as a vote, an election or a truncation
     * @param downNanos mean time that a node stays down
     * @param wipe whether one node loses its disk
     */
    public record Rates(
            long crashNanos, long partitionNanos, long pauseNanos, double trigger, long downNanos, boolean wipe) {
        /** Draws random rates; the intervals are derived from the election timeout {@code timeout}. */
        public static Rates draw(RandomGenerator random, long timeout, int members) {
            return new Rates(
                    Draw.zeroOrOneOf(random, 5 * timeout, 20 * timeout),
                    Draw.zeroOrOneOf(random, 5 * timeout, 20 * timeout),
                    Draw.zeroOrOneOf(random, 5 * timeout, 20 * timeout),
                    Draw.zeroOrOneOf(random, 0.01, 0.05, 0.2),
                    Draw.one(random, timeout / 10, timeout, 5 * timeout),
                    members > 2 && random.nextInt(4) == 0);
        }
    }

    private static final int FREQUENT_EVENT_DIVISOR = 20;

    private final SimulatedCluster cluster;
    private final Rates rates;
    private final SplittableRandom random;
    private boolean stopped;
    private boolean wipeDue;
    private boolean truncating;

    /** Schedules the first faults. */
    public Nemesis(SimulatedCluster cluster, Rates rates, SplittableRandom random) {
        this.cluster = cluster;
        this.rates = rates;
        this.random = random;
        this.wipeDue = rates.wipe();
        repeat(rates.crashNanos(), () -> crashAndRestart(anyNode().id()));
        repeat(rates.partitionNanos(), this::changeNetwork);
        repeat(rates.pauseNanos(), this::pauseOne);
    }

    /** Stops injecting faults, and no longer restarts nodes. */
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

    private SimulatedNode anyNode() {
        List<SimulatedNode> nodes = new ArrayList<>(cluster.nodes());
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Crashes a node, or sometimes stops it gracefully, and restarts it after a while. */
    void crashAndRestart(NodeId id) {
        SimulatedNode node = cluster.node(id);
        if (stopped || !node.isUp()) {
            return;
        }
        boolean gracefully = random.nextInt(8) == 0;
        long down = Draw.exponential(random, rates.downNanos());
        cluster.inject(FaultKind.CRASH, () -> id + (gracefully ? " stops gracefully" : " crashes"), () -> {
            if (gracefully) {
                cluster.time().schedule(0, VirtualTime.Owner.SIMULATION, node::stop);
            } else {
                cluster.crash(id);
            }
            cluster.time().schedule(down, VirtualTime.Owner.SIMULATION, () -> restart(node));
        });
    }

    private void restart(SimulatedNode node) {
        if (stopped) {
            return;
        }
        if (wipeDue
                && !cluster.isCalm()
                && !node.isUp()
                && cluster.faultBudget().canLoseDisk(node.id())) {
            wipeDue = false;
            cluster.inject(FaultKind.WIPE, () -> node.id() + " loses its disk", () -> cluster.wipe(node.id()));
        }
        node.start();
    }

    private void pauseOne() {
        SimulatedNode node = anyNode();
        long pause = Draw.exponential(random, 3 * cluster.settings().electionTimeout());
        cluster.pause(node, pause);
    }

    private void changeNetwork() {
        cluster.restoreLinks();
        List<NodeId> ids = new ArrayList<>();
        cluster.nodes().forEach(node -> ids.add(node.id()));
        Collections.shuffle(ids, new Random(random.nextLong()));
        switch (random.nextInt(4)) {
            case 0 -> split(ids, 1);
            case 1 -> split(ids, ids.size() / 2);
            case 2 -> cutAtRandom(ids);
            default -> cluster.note("all links work again");
        }
    }

    private void split(List<NodeId> ids, int size) {
        boolean oneWay = random.nextInt(4) == 0;
        List<NodeId> some = ids.subList(0, size);
        List<NodeId> others = ids.subList(size, ids.size());
        String what = "partition: " + some + (oneWay ? " -/> " : " | ") + others;
        cluster.inject(FaultKind.CUT, () -> what, () -> {
            for (NodeId one : some) {
                for (NodeId other : others) {
                    cluster.network().cut(one, other);
                    if (!oneWay) {
                        cluster.network().cut(other, one);
                    }
                }
            }
        });
    }

    private void cutAtRandom(List<NodeId> ids) {
        StringBuilder cuts = new StringBuilder("links cut:");
        List<Runnable> cutting = new ArrayList<>();
        for (NodeId from : ids) {
            for (NodeId to : ids) {
                if (!from.equals(to) && random.nextInt(3) == 0) {
                    cutting.add(() -> cluster.network().cut(from, to));
                    cuts.append(' ').append(from).append("-/>").append(to);
                }
            }
        }
        String what = cuts.toString();
        cluster.inject(FaultKind.CUT, () -> what, () -> cutting.forEach(Runnable::run));
    }

    private void crashAtRandom(NodeId id) {
        if (!stopped && Draw.chance(random, rates.trigger())) {
            crashAndRestart(id);
        }
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (message instanceof Message.VoteResponse response && response.granted()) {
            crashAtRandom(node.id());
        }
    }

    @Override
    public void writing(NodeView node, LogWrite write) {
        truncating = write.truncateAfter() < node.log().last().index();
    }

    @Override
    public void written(NodeView node, long from) {
        if (truncating) {
            crashAtRandom(node.id());
        }
    }

    @Override
    public void persisted(NodeView node) {
        if (random.nextInt(FREQUENT_EVENT_DIVISOR) == 0) {
            crashAtRandom(node.id());
        }
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        boolean elected = after.isLeader() && !before.isLeader();
        boolean committedFirst = CriticalEventDetector.isFirstCommit(node, before, after);
        boolean snapshot = after.snapshotIndex() != before.snapshotIndex();
        if (elected || committedFirst || snapshot) {
            crashAtRandom(node.id());
        }
    }
}
