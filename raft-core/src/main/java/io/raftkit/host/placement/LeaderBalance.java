package io.raftkit.host.placement;

import io.raftkit.consensus.HostMessage;
import io.raftkit.host.Replica;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.request.ClientRequests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Spreads leaders evenly. Once in each election timeout, a host tells the others how many groups it leads, and takes
 * groups over from those that lead at least two more. Each such transfer lowers the sum of the squared counts, so
 * balancing converges.
 *
 * <p>The receiving host requests the transfer, because only that host knows that its replica runs and is healthy, and
 * how many transfers it takes part in. It first completes a linearizable read, so that the leader, which refuses
 * commands during the transfer, need not wait for it to catch up.
 */
final class LeaderBalance {
    /** How long a host waits after startup before it takes over leadership, in election timeouts. */
    private static final int WARM_UP_TIMEOUTS = 5;

    /** Election timeouts before a host asks for the leadership of the same group again. */
    private static final int REST_TIMEOUTS = 30;

    /** Election timeouts after which an unfinished leadership transfer no longer holds up other transfers. */
    private static final int TRANSFER_TIMEOUTS = 10;

    private static final int TRANSFERS_AT_A_TIME = 4;
    private static final int TRANSFERS_PER_ROUND = 64;

    private record Transfer(Replica replica, NodeId from) {}

    private final PlacementContext context;
    private final NodeId self;
    private final Predicate<GroupId> isLeaving;

    /** How many groups each other host leads, as reported since the last round's transfers ended. */
    private final Map<NodeId, Integer> counts = new TreeMap<>();

    private final Map<GroupId, Long> askedAt = new HashMap<>();
    private final Queue<Transfer> planned = new ArrayDeque<>();
    private final Set<Transfer> underWay = new HashSet<>();
    private long startedAt;

    /**
     * Creates the leader balancer of one host.
     *
     * @param isLeaving whether this host gives up its replica of a group, and so must not lead it
     */
    LeaderBalance(PlacementContext context, Predicate<GroupId> isLeaving) {
        this.context = context;
        this.self = context.settings().id();
        this.isLeaving = isLeaving;
    }

    void start() {
        startedAt = context.loop().nanoTime();
        context.loop().schedule(context.timeouts(1), this::round);
    }

    void received(NodeId from, HostMessage.Leading message) {
        if (underWay.isEmpty() && context.transport().peers().contains(from)) {
            counts.put(from, message.groups());
        }
    }

    private void round() {
        context.loop().schedule(context.timeouts(1), this::round);
        int own = (int) context.replicas().running().stream()
                .filter(replica -> replica.node().monitor().status().isLeader())
                .count();
        if (own > 1) {
            context.transport().peers().stream()
                    .filter(context.transport()::isHost)
                    .sorted()
                    .forEach(peer -> context.transport().send(peer, new HostMessage.Leading(own)));
        }
        long now = context.loop().nanoTime();
        askedAt.values().removeIf(at -> now - at >= context.timeouts(REST_TIMEOUTS));
        counts.values().removeIf(count -> count - own < 2);
        if (!counts.isEmpty() && underWay.isEmpty() && now - startedAt >= context.timeouts(WARM_UP_TIMEOUTS)) {
            plan(own);
            proceed();
        }
        counts.clear();
    }

    /**
     * Plans transfers for only this host's share of another host's excess leaders, because all hosts balance
     * concurrently.
     */
    private void plan(int own) {
        Map<NodeId, List<Replica>> candidates = candidates();
        int hosts = context.transport().peers().size() + 1;
        Map<NodeId, Integer> least = new HashMap<>();
        counts.forEach((host, count) -> least.put(host, count - Math.max(1, (count - own) / hosts)));
        while (!counts.isEmpty() && planned.size() < TRANSFERS_PER_ROUND) {
            Map.Entry<NodeId, Integer> most =
                    counts.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
            NodeId host = most.getKey();
            int count = most.getValue();
            List<Replica> led = candidates.getOrDefault(host, List.of());
            if (led.isEmpty() || count <= least.getOrDefault(host, count) || count - (own + planned.size()) < 2) {
                counts.remove(host);
            } else {
                Replica replica = led.remove(context.random().nextInt(led.size()));
                if (replica.node().monitor().health().cause() == NodeHealth.Cause.NONE) {
                    planned.add(new Transfer(replica, host));
                    counts.put(host, count - 1);
                }
            }
        }
    }

    /** The local replicas that may take over the leadership of their groups, by current leader. */
    private Map<NodeId, List<Replica>> candidates() {
        Map<NodeId, List<Replica>> byLeader = new HashMap<>();
        for (Replica replica : context.replicas().running()) {
            NodeStatus status = replica.node().monitor().status();
            NodeId leader = status.leader();
            if (leader != null
                    && counts.containsKey(leader)
                    && mayLead(status.configuration())
                    && !askedAt.containsKey(replica.group())
                    && !isLeaving.test(replica.group())) {
                byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(replica);
            }
        }
        return byLeader;
    }

    /**
     * Whether this host may take over leadership: it is a voter, the configuration is not joint, and no member has a
     * priority.
     */
    private boolean mayLead(Configuration configuration) {
        return configuration.isVoter(self)
                && !configuration.isJoint()
                && configuration.members().stream().allMatch(member -> member.priority() == 0);
    }

    private void proceed() {
        while (underWay.size() < TRANSFERS_AT_A_TIME && !planned.isEmpty()) {
            Transfer transfer = planned.remove();
            underWay.add(transfer);
            askedAt.put(transfer.replica().group(), context.loop().nanoTime());
            context.loop().schedule(context.timeouts(TRANSFER_TIMEOUTS), () -> ended(transfer));
            var _ = requests(transfer)
                    .readIndex()
                    .whenComplete((answer, failure) ->
                            context.loop().execute(failure == null ? () -> ask(transfer) : () -> ended(transfer)));
        }
    }

    private void ask(Transfer transfer) {
        Replica replica = transfer.replica();
        boolean isStillRight = underWay.contains(transfer)
                && transfer.from().equals(replica.node().monitor().status().leader())
                && !isLeaving.test(replica.group());
        if (isStillRight) {
            var _ = requests(transfer)
                    .transferLeadership(self, true)
                    .whenComplete((index, failure) -> context.loop().execute(() -> ended(transfer)));
        } else {
            ended(transfer);
        }
    }

    private void ended(Transfer transfer) {
        if (underWay.remove(transfer)) {
            proceed();
        }
    }

    private static ClientRequests requests(Transfer transfer) {
        return transfer.replica().node().requests();
    }
}
