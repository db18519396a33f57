package io.raftkit.testkit.simulation.fault;

import io.raftkit.consensus.Message;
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
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Injects faults at {@link CriticalEvent}s, and at random times with a preference for leaders.
 *
 * <p>These faults alone always leave a majority of the nodes connected: before too many are isolated, those isolated
 * first reconnect. As a result, leaders of different terms take turns, each with entries that no other node has.
 */
public final class StateTriggeredFaults implements Observer {
    /**
     * The triggers and their faults.
     *
     * @param triggers faults for each critical event
     * @param untriggeredNanos mean time between faults without a trigger; 0 for never
     * @param untriggered faults that occur without a trigger
     * @param late probability that a message is delayed by up to 20 election timeouts
     * @param faultNanos mean duration of a fault
     * @param extraNanos additional duration of the fault phase
     */
    public record Plan(
            Map<CriticalEvent, Trigger> triggers,
            long untriggeredNanos,
            List<Action> untriggered,
            double late,
            long faultNanos,
            long extraNanos) {
        /** No faults. */
        public static final Plan NONE = new Plan(Map.of(), 0, List.of(), 0, 0, 0);

        /** Draws triggers and faults; durations are derived from the election timeout {@code timeout}. */
        public static Plan draw(SplittableRandom random, long timeout) {
            if (random.nextInt(4) == 0) {
                return random.nextInt(6) == 0 ? NONE : failovers(timeout);
            }
            double density = Draw.one(random, 0.2, 0.5);
            Map<CriticalEvent, Trigger> triggers = new EnumMap<>(CriticalEvent.class);
            for (CriticalEvent event : CriticalEvent.values()) {
                if (Draw.chance(random, density)) {
                    triggers.put(event, new Trigger(Draw.one(random, 0.1, 0.3, 0.6), drawActions(random)));
                }
            }
            return new Plan(
                    triggers,
                    Draw.one(random, 0L, 2 * timeout, 6 * timeout),
                    List.copyOf(drawActions(random)),
                    Draw.one(random, 0.0, 0.03, 0.1, 0.3),
                    Draw.one(random, timeout, 3 * timeout, 10 * timeout),
                    random.nextLong(40 * timeout));
        }

        /**
         * A plan that provokes failovers: leaders are cut off while they send entries, candidates restart before their
         * vote requests arrive, and voters restart after they vote.
         */
        private static Plan failovers(long timeout) {
            Map<CriticalEvent, Trigger> triggers = new EnumMap<>(CriticalEvent.class);
            triggers.put(CriticalEvent.SENT_BEFORE_DURABLE, new Trigger(0.4, EnumSet.of(Action.UNPLUG)));
            triggers.put(CriticalEvent.CANDIDACY, new Trigger(0.15, EnumSet.of(Action.DELAY, Action.REBOOT)));
            triggers.put(CriticalEvent.VOTED, new Trigger(0.3, EnumSet.of(Action.REBOOT)));
            return new Plan(triggers, 0, List.of(), 0, 3 * timeout, 20 * timeout);
        }

        private static Set<Action> drawActions(SplittableRandom random) {
            Action[] general = EnumSet.range(Action.CRASH, Action.DELAY).toArray(Action[]::new);
            Action first = Draw.one(random, general);
            return EnumSet.of(first, Draw.one(random, general));
        }
    }

    /**
     * The reaction to a critical event.
     *
     * @param chance probability of a reaction
     * @param actions faults that occur together
     */
    record Trigger(double chance, Set<Action> actions) {}

    /** A fault to inject at a node: the one at which a {@link CriticalEvent} occurred, or a random one. */
    enum Action {
        /** Crashes the node. */
        CRASH,
        /** Crashes the leader that the node follows. */
        CRASH_LEADER,
        /** Isolates the node, and drops messages in flight from and to it. */
        ISOLATE,
        /** Isolates a minority that contains the node. */
        ISOLATE_MINORITY,
        /** Drops all messages from the node. */
        DROP_OUTGOING,
        /** Drops all messages to the node. */
        DROP_INCOMING,
        /** Pauses the node. */
        PAUSE,
        /** Delays the last sent message. */
        DELAY,
        /** Crashes the node, and starts it again at once. */
        REBOOT,
        /** Isolates the node, but messages in flight arrive. Then its peers see their connections close. */
        UNPLUG
    }

    private static final int FREQUENT_EVENT_DIVISOR = 10;
    private static final int MAX_DELAY_TIMEOUTS = 20;
    private static final int MAX_PAUSE_TIMEOUTS = 10;

    private final SimulatedCluster cluster;
    private final Plan plan;
    private final Nemesis nemesis;
    private final SplittableRandom random;
    private final List<NodeId> isolated = new ArrayList<>();
    private boolean stopped;

    /** Schedules the first fault. Crashes go through {@code nemesis}, which restarts the nodes. */
    public StateTriggeredFaults(SimulatedCluster cluster, Plan plan, Nemesis nemesis, SplittableRandom random) {
        this.cluster = cluster;
        this.plan = plan;
        this.nemesis = nemesis;
        this.random = random;
        scheduleUntriggered();
    }

    /** Stops injecting faults. */
    public void stop() {
        stopped = true;
    }

    private void scheduleUntriggered() {
        if (plan.untriggeredNanos > 0) {
            cluster.time()
                    .schedule(Draw.exponential(random, plan.untriggeredNanos), VirtualTime.Owner.SIMULATION, () -> {
                        if (!stopped) {
                            inject(victim(), anyOf(plan.untriggered));
                            scheduleUntriggered();
                        }
                    });
        }
    }

    /** Draws a node: in half of all cases a leader, if there is one; otherwise any node that has ever started. */
    private NodeId victim() {
        List<SimulatedNode> leading = leading();
        return leading.isEmpty() || random.nextBoolean()
                ? shuffled().getFirst()
                : anyOf(leading).id();
    }

    private <T> T anyOf(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private List<SimulatedNode> leading() {
        return cluster.nodes().stream().filter(SimulatedNode::isLeading).toList();
    }

    private List<SimulatedNode> machines() {
        return cluster.nodes().stream().filter(SimulatedNode::hasEverStarted).toList();
    }

    private List<NodeId> shuffled() {
        List<NodeId> ids = new ArrayList<>();
        machines().forEach(node -> ids.add(node.id()));
        Collections.shuffle(ids, new Random(random.nextLong()));
        return ids;
    }

    private long timeout() {
        return cluster.settings().electionTimeout();
    }

    private long faultDuration() {
        return Draw.exponential(random, plan.faultNanos);
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (!stopped && Draw.chance(random, plan.late)) {
            delay(random.nextLong(MAX_DELAY_TIMEOUTS * timeout()));
        }
    }

    /** May inject the faults that the plan lists for {@code event}, at the node where the event occurred. */
    public void onCriticalEvent(CriticalEvent event, NodeId id) {
        Trigger trigger = plan.triggers.get(event);
        if (stopped || trigger == null) {
            return;
        }
        double chance = event.isFrequent() ? trigger.chance / FREQUENT_EVENT_DIVISOR : trigger.chance;
        if (Draw.chance(random, chance)) {
            trigger.actions.forEach(action -> inject(id, action));
        }
    }

    private void inject(NodeId id, Action action) {
        switch (action) {
            case CRASH -> nemesis.crashAndRestart(id);
            case CRASH_LEADER ->
                cluster.node(id).status().map(NodeStatus::leader).ifPresent(nemesis::crashAndRestart);
            case REBOOT -> reboot(id);
            case UNPLUG -> unplug(id);
            case PAUSE -> pause(id);
            case DELAY -> delay(Math.min(faultDuration(), MAX_DELAY_TIMEOUTS * timeout()));
            case ISOLATE -> isolate(List.of(id), true, true);
            case ISOLATE_MINORITY -> isolate(minorityWith(id), true, true);
            case DROP_OUTGOING -> isolate(List.of(id), true, false);
            case DROP_INCOMING -> isolate(List.of(id), false, true);
        }
    }

    private void reboot(NodeId id) {
        cluster.inject(FaultKind.CRASH, () -> id + " crashes", () -> {
            cluster.crash(id);
            cluster.time().schedule(0, VirtualTime.Owner.SIMULATION, cluster.node(id)::start);
        });
    }

    private void unplug(NodeId id) {
        long nanos = faultDuration();
        if (isolated.isEmpty()) {
            cluster.inject(FaultKind.CUT, () -> id + " is unplugged", () -> {
                machines().stream()
                        .map(SimulatedNode::id)
                        .filter(other -> !other.equals(id))
                        .forEach(other -> {
                            cluster.network().cut(id, other);
                            cluster.network().cut(other, id);
                            cluster.network().disconnect(other, id, timeout() / 10);
                        });
                reconnectLater(id, nanos);
            });
        }
    }

    private void pause(NodeId id) {
        cluster.pause(cluster.node(id), Math.min(faultDuration(), MAX_PAUSE_TIMEOUTS * timeout()));
    }

    private void delay(long nanos) {
        Object sent = cluster.network().last();
        if (sent != null) {
            cluster.inject(
                    FaultKind.LATE,
                    () -> String.format(Locale.ROOT, "%s is delayed by at least %.3f s", sent, nanos / 1e9),
                    () -> cluster.network().delayLast(nanos));
        }
    }

    /** Draws a random minority of the largest possible size that contains the node; at least the node itself. */
    private List<NodeId> minorityWith(NodeId id) {
        List<NodeId> ids = shuffled();
        Collections.swap(ids, 0, ids.indexOf(id));
        return ids.subList(0, Math.max(1, (ids.size() - 1) / 2));
    }

    private void isolate(List<NodeId> some, boolean out, boolean in) {
        List<Long> nanos = some.stream().map(id -> faultDuration()).toList();
        String what = some + (out && in ? " are isolated" : out ? " cannot send messages" : " receive no messages");
        cluster.inject(FaultKind.CUT, () -> what, () -> {
            sever(some, out, in);
            for (int i = 0; i < nanos.size(); i++) {
                reconnectLater(some.get(i), nanos.get(i));
            }
        });
    }

    private void sever(List<NodeId> some, boolean out, boolean in) {
        while (!isolated.isEmpty()
                && 2 * (isolated.size() + some.size()) >= machines().size()) {
            reconnect(isolated.remove(0));
        }
        for (NodeId id : some) {
            for (SimulatedNode other : machines()) {
                if (out && !some.contains(other.id())) {
                    cluster.network().sever(id, other.id());
                }
                if (in && !some.contains(other.id())) {
                    cluster.network().sever(other.id(), id);
                }
            }
        }
    }

    private void reconnectLater(NodeId id, long nanos) {
        isolated.add(id);
        cluster.time().schedule(nanos, VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped && isolated.remove(id)) {
                reconnect(id);
            }
        });
    }

    private void reconnect(NodeId id) {
        cluster.restoreLinks(id);
        cluster.note(id + " is connected again");
    }
}
