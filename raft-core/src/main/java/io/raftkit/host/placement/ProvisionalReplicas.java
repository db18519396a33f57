package io.raftkit.host.placement;

import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.host.Replica;
import io.raftkit.host.placement.PlacementMessage.Order;
import io.raftkit.host.placement.PlacementMessage.Report;
import io.raftkit.host.placement.PlacementMessage.State;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the replicas that this host has created as the target of an unfinished move. The host stores each move's
 * {@link Order} on disk, and resends it until it learns the outcome. So a move finishes even if all other hosts have
 * forgotten it, and the replica is deleted if the move fails. The order is stored before the replica is created, so
 * that a crash cannot leave an untracked replica.
 */
final class ProvisionalReplicas {
    private final PlacementContext context;
    private final PlacementFiles placementFiles;
    private final Moves moves;
    private final OrphanReplicaCleaner orphanCleaner;
    private final Map<GroupId, Watch> byGroup = new ConcurrentHashMap<>();

    /** The move requests whose replicas are being created on this host. */
    private final Map<GroupId, Order> expected = new HashMap<>();

    ProvisionalReplicas(
            PlacementContext context, PlacementFiles placementFiles, Moves moves, OrphanReplicaCleaner orphanCleaner) {
        this.context = context;
        this.placementFiles = placementFiles;
        this.moves = moves;
        this.orphanCleaner = orphanCleaner;
    }

    /** Whether this host's replica of the group is the target of an unfinished move. Called on any thread. */
    boolean contains(GroupId group) {
        return byGroup.containsKey(group);
    }

    boolean hasOrder(long move) {
        return moves.order(move).isPresent();
    }

    /**
     * Stores the move's {@link Order}, and completes on the placement loop when the replica may be created. Stores
     * nothing if the move replaces a lost replica on this host.
     */
    CompletableFuture<Void> expect(long move) {
        Order order = moves.order(move).filter(each -> !each.isRepair()).orElse(null);
        if (order == null) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isNewMember =
                order.members().stream().noneMatch(member -> member.id().equals(context.id()));
        Order kept = order.with(Incarnation.UNKNOWN, order.isProvisional() || isNewMember, false);
        byGroup.remove(order.group());
        expected.put(order.group(), kept);
        return placementFiles.keep(kept);
    }

    void created(GroupId group, Incarnation replica) {
        Order order = expected.remove(group);
        if (order != null) {
            keep(order.with(replica, order.isProvisional(), false));
        }
    }

    /** Must be called after each {@link #expect}, whether the replica was created or not. */
    void endCreation(GroupId group) {
        if (expected.remove(group) != null) {
            placementFiles.forget(group);
        }
    }

    /**
     * Resumes the move of a stored {@link Order} while the host starts, before the application can create another
     * replica.
     */
    void resume(Order order) {
        Incarnation stored = context.replicas().incarnation(order.group()).orElse(null);
        context.loop().execute(() -> {
            if (stored == null) {
                placementFiles.forget(order.group());
            } else if (order.hasReplica()) {
                watch(order);
            } else {
                keep(order.with(stored, order.isProvisional(), false));
            }
        });
    }

    /**
     * Records that this host has offered a replica as a move's target. If the replica already belongs to an earlier
     * move, the new move takes it over when the earlier move fails.
     */
    void offered(long move, Incarnation replica) {
        moves.order(move).ifPresent(order -> {
            Watch present = byGroup.get(order.group());
            if (present == null || !present.order.target().incarnation().equals(replica)) {
                if (order.isProvisional()) {
                    keep(order.with(replica, true, false));
                }
            } else if (present.order.number() != move) {
                present.successor = order.with(replica, present.order.isProvisional() || order.isProvisional(), false);
            }
        });
    }

    private void keep(Order order) {
        // The result is ignored: if this write fails, the order that was stored earlier is sufficient.
        var _ = placementFiles.keep(order);
        watch(order);
    }

    private void watch(Order order) {
        Watch watch = new Watch(order);
        byGroup.put(order.group(), watch);
        context.loop().schedule(context.timeouts(1), watch::tick);
    }

    void received(Report report) {
        byGroup.values().stream()
                .filter(watch -> watch.order.number() == report.number()
                        && report.state().isFinal())
                .findAny()
                .ifPresent(watch -> {
                    if (report.state() == State.DONE) {
                        watch.end();
                    } else {
                        watch.hasFailed = true;
                    }
                });
    }

    private final class Watch {
        final Order order;
        final Runnable forgetMembers;
        boolean hasFailed;

        /**
         * The {@link Order} of the latest other move that has asked for this replica. It takes the replica over if the
         * current move fails.
         */
        @Nullable
        Order successor;

        Watch(Order order) {
            this.order = order;
            this.forgetMembers = context.reach(order.members());
        }

        void tick() {
            Replica replica = context.replicas().running(order.group()).orElse(null);
            if (replica == null ? !context.replicas().isStored(order.group()) : !isProvisional(replica)) {
                end();
            }
            if (!equals(byGroup.get(order.group()))) {
                forgetMembers.run();
                return;
            }
            context.loop().schedule(context.timeouts(1), this::tick);
            if (hasFailed && successor != null) {
                keep(successor);
            } else if (replica != null && (hasFailed || isRemoved(replica))) {
                discard(replica);
            } else if (replica != null) {
                context.sendToGroup(replica.status(), order.members(), order);
            }
        }

        /** Only a leader reports the end of a move, and a removed replica may not know the new one. */
        private static boolean isRemoved(Replica replica) {
            return replica.node().monitor().health().cause() == NodeHealth.Cause.REMOVED;
        }

        private boolean isProvisional(Replica replica) {
            NodeStatus status = replica.status();
            return replica.node().incarnation().equals(order.target().incarnation())
                    && !(status.configuration()
                                    .isVoter(context.id(), replica.node().incarnation())
                            && status.configurationIndex() <= status.commitIndex());
        }

        private void discard(Replica replica) {
            try {
                Step.Discard step = new Step.Discard(
                        order.group(), order.cluster(), order.target().incarnation(), order.members());
                var _ = orphanCleaner.begin(step).whenComplete((nothing, failure) -> {
                    if (failure instanceof InvalidRequestException && equals(byGroup.get(order.group()))) {
                        foundMember(replica.status().configuration());
                    }
                });
            } catch (InvalidRequestException mustStay) {
                end();
            }
        }

        /**
         * Handles a replica that is still a member after its move failed. A delayed coordinator may have re-added it as
         * an observer and then stopped, so a new order is needed to finish or undo the move.
         */
        private void foundMember(Configuration known) {
            boolean isStaged =
                    known.member(context.id()).stream().allMatch(self -> self.suffrage() == Suffrage.OBSERVER);
            if (order.isProvisional() && isStaged) {
                keep(order.withNumber(Long.signum(order.number()) * context.nonce()));
            } else {
                end();
            }
        }

        void end() {
            if (byGroup.remove(order.group(), this)) {
                placementFiles.forget(order.group());
            }
        }
    }
}
