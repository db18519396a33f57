package io.raftkit.host.placement;

import io.raftkit.consensus.HostMessage.MoveResponse;
import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.host.Replica;
import io.raftkit.host.placement.PlacementMessage.Order;
import io.raftkit.host.placement.PlacementMessage.Report;
import io.raftkit.host.placement.PlacementMessage.State;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the moves that this host has requested (at most one per group), and a {@link MoveCoordinator} for each move
 * request ({@link Order}) that it has received.
 */
final class Moves {
    /** Beyond this many coordinators, each {@link Order} for a new move is dropped; its sender repeats it. */
    private static final int MAX_COORDINATORS = 100_000;

    private final PlacementContext context;
    private final OrphanReplicaCleaner orphanCleaner;
    private final Map<GroupId, Move> byGroup = new ConcurrentHashMap<>();
    private final Map<Long, Move> byNumber = new HashMap<>();
    private final Map<Long, MoveCoordinator> coordinators = new HashMap<>();
    private final Set<NodeId> silent = new HashSet<>();

    Moves(PlacementContext context, OrphanReplicaCleaner orphanCleaner) {
        this.context = context;
        this.orphanCleaner = orphanCleaner;
    }

    /** Begins to move this host's replica to {@code target}. The local replica is deleted if the move succeeds. */
    Move depart(GroupId group, Endpoint target, boolean mayBeDrained) {
        Move move = begin(context.running(group), context.id(), target, mayBeDrained);
        move.deleteSource();
        return move;
    }

    /**
     * Begins a move, or returns the group's current move if that has the same source and target.
     *
     * @param source the member to replace; null to add a voter
     * @param mayBeDrained whether the target takes the replica even if it is drained
     */
    Move begin(Replica replica, @Nullable NodeId source, Endpoint target, boolean mayBeDrained) {
        GroupId group = replica.group();
        Configuration members = replica.status().configuration();
        long number = mayBeDrained ? -context.nonce() : context.nonce();
        Order order = new Order(
                number,
                group,
                members.clusterId(),
                source == null ? null : members.member(source).orElseGet(() -> absent(source, target, members)),
                Member.joining(target, Suffrage.OBSERVER),
                members.endpoints(),
                false,
                true);
        Move present = byGroup.get(group);
        if (present != null) {
            boolean isSameSource = source == null
                    ? present.order().source() == null
                    : present.order().isFrom(source);
            if (!isSameSource || !present.target().equals(target)) {
                throw new ConfigurationConflictException(order.failure("it is moving to " + present.target()));
            }
            return present;
        }
        refuseStagedSource(order);
        Move move = new Move(context, replica, coordinator(order), orphanCleaner);
        byGroup.put(group, move);
        byNumber.put(number, move);
        var _ = move.result().whenComplete((nothing, failure) -> {
            byGroup.remove(group);
            byNumber.remove(number);
            if (move.hasEnded(State.SILENT)) {
                silent.add(target.id());
            }
        });
        move.start();
        return move;
    }

    /**
     * Refuses to move an observer that is the target of an unfinished move: its replacement would never be promoted.
     */
    private void refuseStagedSource(Order order) {
        Member source = order.source();
        if (source != null
                && source.suffrage() == Suffrage.OBSERVER
                && coordinators.values().stream().anyMatch(coordinator -> coordinator.stages(source))) {
            throw new ConfigurationConflictException(
                    order.failure("its move to " + source.id() + " has not ended. Repeat this later"));
        }
    }

    /**
     * Creates a placeholder for a source that is no longer a member. Uses the target's suffrage, which an earlier
     * attempt may have copied from the source.
     */
    private static Member absent(NodeId source, Endpoint target, Configuration members) {
        Suffrage suffrage = members.member(target.id()).map(Member::suffrage).orElse(Suffrage.VOTER);
        return Member.joining(new Endpoint(source, "unknown"), suffrage);
    }

    private MoveCoordinator coordinator(Order order) {
        return coordinators.computeIfAbsent(order.number(), number -> {
            MoveCoordinator coordinator = new MoveCoordinator(context, order);
            context.loop().execute(() -> coordinator.tick(() -> coordinators.remove(number)));
            return coordinator;
        });
    }

    /** Whether a move has failed because this target did not answer, and the target is not connected as a host now. */
    boolean wasSilent(NodeId target) {
        return silent.contains(target) && !context.transport().isHost(target);
    }

    /** Whether this host has requested a move of the group that has not ended. Called on any thread. */
    boolean contains(GroupId group) {
        return byGroup.containsKey(group);
    }

    /** Whether this host has requested an unfinished move of its own replica to another host. */
    boolean isLeaving(GroupId group) {
        Move move = byGroup.get(group);
        return move != null
                && move.order().isFrom(context.id())
                && !move.order().isRepair();
    }

    /** Whether a move may still make this replica a member. */
    boolean adds(Incarnation replica) {
        return coordinators.values().stream().anyMatch(coordinator -> coordinator.adds(replica));
    }

    /** The {@link Order} of the move with this id, if this host has a coordinator for that move. */
    Optional<Order> order(long number) {
        return Optional.ofNullable(coordinators.get(number)).map(MoveCoordinator::order);
    }

    void received(NodeId from, Order order) {
        if (coordinators.size() < MAX_COORDINATORS || coordinators.containsKey(order.number())) {
            coordinator(order).received(from, order);
        }
    }

    void received(NodeId from, Report report) {
        MoveCoordinator coordinator = coordinators.get(report.number());
        // An inferred success may be wrong, and the coordinator would repeat it to the target instead of continuing.
        if (coordinator != null && report.state().isFinal() && !report.isInferredSuccess()) {
            coordinator.ended(report);
        }
        Optional.ofNullable(byNumber.get(report.number())).ifPresent(move -> move.received(from, report));
    }

    void received(NodeId from, MoveResponse response) {
        Optional.ofNullable(coordinators.get(response.move()))
                .ifPresent(coordinator -> coordinator.received(from, response));
        Optional.ofNullable(byNumber.get(response.move())).ifPresent(move -> move.received(from, response));
    }
}
