package io.raftkit.testkit.simulation.fault;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Requests random membership changes and transfers of leadership, replaces disks, and starts and stops nodes that are
 * not members; at random times and whenever {@link TransitionDetector} triggers an operation. A node may refuse a
 * request. Every requested configuration keeps a majority of intact disks, so that the cluster can continue if it is
 * committed.
 */
public final class MembershipChurn {
    /** Kinds of operations. */
    enum Kind {
        ADD,
        REMOVE,
        REMOVE_LEADER,
        REPLACE,
        RESHAPE,
        SUFFRAGE,
        ADDRESS,
        PRIORITY,
        LEASE,
        READMIT,
        RECRUIT,
        RETIRE,
        WIPE,
        TRANSFER,
        STALE
    }

    /**
     * The operations and their frequency.
     *
     * @param kinds enabled operations
     * @param everyNanos mean time between two operations
     * @param trigger probability of an additional operation when {@link TransitionDetector} reports a node
     */
    public record Plan(Set<Kind> kinds, long everyNanos, double trigger) {
        /** No operations. */
        public static final Plan NONE = new Plan(Set.of(), 0, 0);

        /** Draws the enabled operations, and their mean interval as a multiple of the election timeout. */
        public static Plan draw(RandomGenerator random, long timeout) {
            if (random.nextInt(4) == 0) {
                return NONE;
            }
            Set<Kind> kinds = EnumSet.noneOf(Kind.class);
            for (Kind kind : Kind.values()) {
                if (random.nextBoolean()) {
                    kinds.add(kind);
                }
            }
            return new Plan(
                    kinds,
                    Draw.one(random, timeout, 3 * timeout, 10 * timeout),
                    Draw.zeroOrOneOf(random, 0.02, 0.1, 0.3));
        }
    }

    /** A node refuses requests beyond 1,000. Operations that trigger each other reach that while it cannot answer. */
    static final int MAX_UNANSWERED = 900;

    private final SimulatedCluster cluster;
    private final Plan plan;
    private final long downNanos;
    private final SplittableRandom random;
    private final ConfigurationGenerator generator;
    private boolean stopped;

    /**
     * Schedules the first operation.
     *
     * @param downNanos mean time that a node stays down before it restarts with an empty disk
     */
    public MembershipChurn(SimulatedCluster cluster, Plan plan, long downNanos, SplittableRandom random) {
        this.cluster = cluster;
        this.plan = plan;
        this.downNanos = downNanos;
        this.random = random;
        this.generator = new ConfigurationGenerator(cluster, random);
        if (!plan.kinds().isEmpty()) {
            repeat();
        }
    }

    /** Stops all operations. */
    public void stop() {
        stopped = true;
    }

    private void repeat() {
        later(Draw.exponential(random, plan.everyNanos()), () -> {
            act();
            repeat();
        });
    }

    private void later(long delayNanos, Runnable act) {
        cluster.time().schedule(delayNanos, VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped) {
                act.run();
            }
        });
    }

    /**
     * May schedule a random operation soon after {@link TransitionDetector} has reported a node. The operation need not
     * involve that node.
     */
    public void onTransition(NodeId id) {
        boolean hasPlan = !stopped && !plan.kinds().isEmpty();
        if (hasPlan && Draw.chance(random, plan.trigger())) {
            later(random.nextLong(cluster.settings().electionTimeout() / 20), this::act);
        }
    }

    private void act() {
        if (cluster.adminRequests().pending() >= MAX_UNANSWERED) {
            return;
        }
        List<Kind> kinds = new ArrayList<>(plan.kinds());
        Kind kind = any(kinds);
        switch (kind) {
            case RECRUIT -> recruit();
            case RETIRE -> retire();
            case WIPE -> wipe(any(new ArrayList<>(cluster.nodes())));
            default -> receiver().ifPresent(node -> node.status().ifPresent(status -> ask(kind, node, status)));
        }
    }

    private void ask(Kind kind, SimulatedNode node, NodeStatus status) {
        if (kind == Kind.TRANSFER) {
            List<SimulatedNode> targets = new ArrayList<>(cluster.nodes());
            cluster.adminRequests()
                    .transfer(node, random.nextInt(3) == 0 ? null : any(targets).id());
        } else if (!status.configuration().members().isEmpty()) {
            change(kind, node, status);
        }
    }

    /** The index of the last configuration that changed more than the feature level or the application version. */
    private long lastChangeOfMembers(NodeStatus status) {
        Configuration current = status.configuration();
        long last = status.configurationIndex();
        var earlier = cluster.oracles().committedLog().configurations().headMap(last, false);
        for (var each : earlier.descendingMap().entrySet()) {
            if (!each.getValue().with(current.levels()).equals(current)) {
                break;
            }
            last = each.getKey();
        }
        return last;
    }

    private void change(Kind kind, SimulatedNode node, NodeStatus status) {
        Configuration current = status.configuration();
        boolean isSettled = status.configurationIndex() <= status.commitIndex();
        if (kind == Kind.STALE && isSettled) {
            cluster.adminRequests().requestStaleChange(node, current, random.nextLong(lastChangeOfMembers(status)));
            return;
        }
        Configuration target = generator.draw(kind, current, status.leader());
        if (!target.equals(current) && cluster.faultBudget().hasIntactMajority(target)) {
            cluster.adminRequests().change(node, target, status.configurationIndex());
        }
    }

    /** Draws the node that receives a request: mostly the leader of the latest term, sometimes any node. */
    private Optional<SimulatedNode> receiver() {
        List<SimulatedNode> up =
                cluster.nodes().stream().filter(SimulatedNode::isUp).toList();
        if (up.isEmpty()) {
            return Optional.empty();
        }
        SimulatedNode anyNode = any(up);
        if (random.nextInt(8) == 0) {
            return Optional.of(anyNode);
        }
        return up.stream()
                .flatMap(node -> node.status().stream())
                .filter(NodeStatus::isLeader)
                .max(Comparator.comparingLong(NodeStatus::term))
                .map(NodeStatus::id)
                .map(cluster::node)
                .or(() -> Optional.of(anyNode));
    }

    private List<SimulatedNode> outsiders() {
        List<Configuration> possible = cluster.faultBudget().possibleConfigurations();
        return cluster.nodes().stream()
                .filter(node -> possible.stream().noneMatch(each -> each.concerns(node.id())))
                .toList();
    }

    /** Starts a node that is not a member. Either it asks to join, or this method requests that it be added. */
    private void recruit() {
        List<SimulatedNode> outsiders = outsiders();
        if (!outsiders.isEmpty() && cluster.bootstrap().isBootstrapped()) {
            SimulatedNode node = any(outsiders);
            if (!node.isUp()) {
                Suffrage suffrage = joining();
                cluster.inject(FaultKind.POWER, () -> node.id() + " starts outside of the cluster", () -> {
                    node.joinAs(suffrage);
                    node.start();
                });
            }
            receiver().ifPresent(receiver -> receiver.status().ifPresent(status -> takeIn(node, receiver, status)));
        }
    }

    private void takeIn(SimulatedNode node, SimulatedNode receiver, NodeStatus status) {
        Configuration current = status.configuration();
        if (node.joinAs() == null && !current.members().isEmpty() && !current.concerns(node.id())) {
            Suffrage suffrage = Draw.one(random, Suffrage.values());
            Configuration target = current.with(generator.recruit(node, suffrage));
            cluster.adminRequests().change(receiver, target, status.configurationIndex());
        }
    }

    /** Stops a node outside of the cluster, or replaces its disk. */
    private void retire() {
        List<SimulatedNode> outsiders =
                outsiders().stream().filter(SimulatedNode::isUp).toList();
        if (!outsiders.isEmpty()) {
            SimulatedNode node = any(outsiders);
            if (random.nextBoolean()) {
                cluster.inject(FaultKind.CRASH, () -> node.id() + " stops outside of the cluster", node::stop);
            } else {
                wipe(node);
            }
        }
    }

    private void wipe(SimulatedNode node) {
        if (node.hasEverStarted() && cluster.faultBudget().canLoseDisk(node.id())) {
            Suffrage suffrage = cluster.bootstrap().isBootstrapped() ? joining() : null;
            long down = Draw.exponential(random, downNanos);
            cluster.inject(FaultKind.WIPE, () -> node.id() + " loses its disk", () -> {
                cluster.wipe(node.id());
                node.joinAs(suffrage);
                later(down, node::start);
            });
        }
    }

    /** Draws the suffrage that a new node requests; in half of all cases null: the node waits until it is added. */
    private @Nullable Suffrage joining() {
        return random.nextBoolean() ? null : Draw.one(random, Suffrage.LEARNER, Suffrage.OBSERVER);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
