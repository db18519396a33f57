package io.raftkit.system.seeds;

import io.raftkit.model.Configuration;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import io.raftkit.testkit.simulation.run.RunPlan;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * A cluster that keeps its number of voters, under writes and with all oracles of the simulator. Short outages
 * alternate with long ones, most of which are for good. Leaders and new voters also fail in the middle of a swap.
 */
public final class SparesSimulation implements LongConsumer {
    static final int LOSSES = 3;

    /** In election timeouts, as are all times here. */
    private static final int REPLACE_AFTER = 12;

    private static final int LONGEST_SHORT_OUTAGE = 7;
    private static final int LONGEST_WAIT = 300;

    @Override
    public void accept(long seed) {
        int unused = swapsOf(seed);
    }

    /** Runs a seed, and returns the number of committed joint changes. */
    static int swapsOf(long seed) {
        return new Run(seed).run();
    }

    private static final class Run implements Observer {
        private final SplittableRandom random;
        private final SimulatedCluster cluster;
        private final int voters;
        private final Iterator<SimulatedNode> unused;
        private final SimulatedNode observer;

        /** When each long outage began. */
        private final Map<NodeId, Long> lostAt = new TreeMap<>();

        private boolean disturbsSwap;
        private int shortOutages;

        Run(long seed) {
            random = new SplittableRandom(seed);
            voters = random.nextInt(3, 6);
            ClusterSettings drawn = RunPlan.draw(random.split()).settings();
            cluster = new SimulatedCluster(
                    seed,
                    drawn.withHealthyHardware()
                            .withLargeSnapshots()
                            .ofMembers(voters)
                            .with(1 + 2 * LOSSES, drawn.drift()),
                    SystemUnderTest.standard(),
                    FaultSchedule.everything(),
                    "-Dtest=SparesSimulationTest -Draftkit.seeds=1 -Draftkit.from=" + seed,
                    random.split());
            Duration silence = Duration.ofNanos(REPLACE_AFTER * cluster.timeout());
            cluster.nodes()
                    .forEach(node ->
                            node.configure(builder -> builder.keepVoters(voters).replaceAfter(silence)));
            unused = cluster.nodes().stream().skip(voters).iterator();
            observer = unused.next();
        }

        int run() {
            cluster.observers().add(this);
            cluster.start();
            write();
            await("Progress", "the cluster does not begin", cluster.bootstrap()::isBootstrapped);
            join(observer, Suffrage.OBSERVER);
            for (int i = 0; i < LOSSES; i++) {
                if (random.nextInt(4) > 0) {
                    join(unused.next(), Suffrage.LEARNER);
                }
                for (int outages = random.nextInt(4); outages > 0; outages--) {
                    interruptSome();
                }
                loseVoter();
            }
            return (int) cluster.oracles().committedLog().configurations().values().stream()
                    .filter(Configuration::isJoint)
                    .count();
        }

        private void write() {
            cluster.nodes().stream()
                    .filter(SimulatedNode::isLeading)
                    .forEach(node -> cluster.propose(
                            node, cluster.systemUnderTest().commands().apply(random), request -> {}));
            cluster.time().schedule(random.nextLong(cluster.timeout()), VirtualTime.Owner.SIMULATION, this::write);
        }

        private void join(SimulatedNode node, Suffrage suffrage) {
            node.joinAs(suffrage);
            node.start();
            await("Progress", node.id() + " does not join", () -> committed().concerns(node.id()));
            settle();
        }

        private void interruptSome() {
            if (random.nextInt(5) == 0) { // as when the machine under all nodes is frozen
                cluster.nodes().forEach(node -> node.pause(after(2 * REPLACE_AFTER)));
                pass(2 * REPLACE_AFTER);
            } else {
                running(Suffrage.VOTER).stream()
                        .filter(node -> random.nextInt(3) == 0)
                        .forEach(this::interrupt);
            }
            settle();
        }

        private void interrupt(SimulatedNode node) {
            long nanos = random.nextLong(LONGEST_SHORT_OUTAGE * cluster.timeout());
            switch (random.nextInt(3)) {
                case 0 -> cluster.crash(node.id());
                case 1 -> cluster.pause(node, nanos);
                default ->
                    cluster.nodes().stream()
                            .filter(other -> !other.equals(node))
                            .forEach(other -> cluster.network().cut(node.id(), other.id()));
            }
            shortOutages++;
            cluster.time().schedule(nanos, VirtualTime.Owner.SIMULATION, () -> {
                cluster.restoreLinks(node.id());
                node.start();
                shortOutages--;
            });
        }

        private void loseVoter() {
            if (!running(Suffrage.LEARNER).isEmpty() && random.nextInt(3) == 0) {
                lose(any(Suffrage.LEARNER));
            }
            SimulatedNode voter = any(Suffrage.VOTER);
            disturbsSwap = random.nextBoolean();
            lose(voter);
            if (running(Suffrage.LEARNER).isEmpty()) {
                pass(random.nextInt(4, 2 * REPLACE_AFTER));
                join(unused.next(), Suffrage.LEARNER);
            }
            await(
                    "Dead Voters Are Replaced",
                    voter.id() + " still votes",
                    () -> !committed().isVoter(voter.id()));
            settle();
            if (random.nextInt(3) == 0) {
                lostAt.remove(voter.id());
                voter.start();
                settle();
            }
        }

        private void lose(SimulatedNode node) {
            lostAt.put(node.id(), cluster.time().now());
            cluster.crash(node.id());
        }

        /** Checks each configuration when its leader appends it. */
        @Override
        public void changed(NodeView node, NodeStatus before, NodeStatus after) {
            Configuration next = after.configuration();
            if (!after.isLeader() || after.configurationIndex() == before.configurationIndex()) {
                return;
            }
            require(next.voters().size() == voters, "Number of Voters Is Kept", next);
            long longAgo = after(-LONGEST_SHORT_OUTAGE - 1);
            for (Member member : before.configuration().members()) {
                boolean votes = next.voters().contains(member.id());
                if (member.isVoter() && !votes) {
                    require(
                            lostAt.getOrDefault(member.id(), Long.MAX_VALUE) < longAgo,
                            "Short Outages Replace No Member",
                            next);
                } else if (!member.isVoter() && votes) {
                    require(
                            !member.id().equals(observer.id()) && !lostAt.containsKey(member.id()),
                            "Only Running Spares Get a Vote",
                            next);
                    disturb(cluster.node(random.nextBoolean() ? member.id() : after.id()));
                }
            }
        }

        private void disturb(SimulatedNode node) {
            if (disturbsSwap) {
                disturbsSwap = false;
                cluster.time()
                        .schedule(random.nextLong(5_000_000), VirtualTime.Owner.SIMULATION, () -> interrupt(node));
            }
        }

        private void require(boolean holds, String property, Configuration appended) {
            if (!holds) {
                cluster.observers()
                        .report(new Violation(
                                property, "a leader appends " + appended.members() + "; lost: " + lostAt));
            }
        }

        /** Waits until all members that are not lost have applied a new entry, so that outages do not run together. */
        private void settle() {
            pass(1);
            await("Progress", "an outage does not end", () -> shortOutages == 0);
            long index = cluster.oracles().committedLog().lastIndex();
            await(
                    "Progress",
                    "a member does not catch up",
                    () -> cluster.nodes().stream()
                            .flatMap(node -> node.status().stream())
                            .allMatch(status -> status.lastApplied() > index));
            pass(1);
        }

        private Configuration committed() {
            return cluster.oracles().committedLog().configurations().lastEntry().getValue();
        }

        private List<SimulatedNode> running(Suffrage suffrage) {
            return committed().members().stream()
                    .filter(member -> member.suffrage() == suffrage && !lostAt.containsKey(member.id()))
                    .map(member -> cluster.node(member.id()))
                    .toList();
        }

        private SimulatedNode any(Suffrage suffrage) {
            List<SimulatedNode> nodes = running(suffrage);
            return nodes.get(random.nextInt(nodes.size()));
        }

        private long after(int timeouts) {
            return cluster.time().now() + timeouts * cluster.timeout();
        }

        private void pass(int timeouts) {
            cluster.run(after(timeouts), () -> false);
        }

        private void await(String property, String otherwise, BooleanSupplier condition) {
            if (!cluster.run(after(LONGEST_WAIT), condition)) {
                throw cluster.failure(property, otherwise, null);
            }
        }
    }
}
