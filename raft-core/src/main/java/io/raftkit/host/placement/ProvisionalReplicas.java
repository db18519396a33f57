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
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that this host has only for a move that has not ended. It keeps their orders on disk, and repeats them
 * until it learns the outcome. So a move ends even if all other hosts have forgotten it, and the replica of one that
 * has failed is discarded. An order is saved before its replica is created, so no crash leaves a replica without one.
 */
final class ProvisionalReplicas {
    private final PlacementContext site;
    private final PlacementFiles marks;
    private final Moves moves;
    private final OrphanReplicaCleaner discards;
    private final Map<GroupId, Watch> byGroup = new ConcurrentHashMap<>();

    /** The orders whose replicas are being created. */
    private final Map<GroupId, Order> expected = new HashMap<>();

    ProvisionalReplicas(PlacementContext site, PlacementFiles marks, Moves moves, OrphanReplicaCleaner discards) {
        this.site = site;
        this.marks = marks;
        this.moves = moves;
        this.discards = discards;
    }

    /** From any thread. */
    boolean contains(GroupId group) {
        return byGroup.containsKey(group);
    }

    /** Completes on the loop when the replica of this move may be created. A host of 0.3.0 sends no order. */
    CompletableFuture<Void> expect(long move) {
        Order order = moves.order(move).filter(each -> !each.isRepair()).orElse(null);
        if (order == null) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isNewMember =
                order.members().stream().noneMatch(member -> member.id().equals(site.id()));
        Order kept = order.with(Incarnation.UNKNOWN, order.isProvisional() || isNewMember, false);
        byGroup.remove(order.group());
        expected.put(order.group(), kept);
        return marks.keep(kept);
    }

    void created(GroupId group, Incarnation replica) {
        Order order = expected.remove(group);
        if (order != null) {
            keep(order.with(replica, order.isProvisional(), false));
        }
    }

    /** Follows each {@link #expect}, whether the replica was created or not. */
    void endCreation(GroupId group) {
        if (expected.remove(group) != null) {
            marks.forget(group);
        }
    }

    /** Takes up a saved order while the host starts, before the application can create another replica. */
    void resume(Order order) {
        Incarnation stored = site.replicas().incarnation(order.group()).orElse(null);
        site.loop().execute(() -> {
            if (stored == null) {
                marks.forget(order.group());
            } else if (order.hasReplica()) {
                watch(order);
            } else {
                keep(order.with(stored, order.isProvisional(), false));
            }
        });
    }

    /** This host has offered a replica to a move. A repeated move takes over from one that has failed. */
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
        var unused = marks.keep(order); // if this fails, the earlier file serves
        watch(order);
    }

    private void watch(Order order) {
        Watch watch = new Watch(order);
        byGroup.put(order.group(), watch);
        site.loop().schedule(site.timeouts(1), watch::tick);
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

        /** The order of the last other move that has asked for the replica. */
        @Nullable
        Order successor;

        Watch(Order order) {
            this.order = order;
            this.forgetMembers = site.reach(order.members());
        }

        void tick() {
            Replica replica = site.replicas().running(order.group()).orElse(null);
            if (replica == null ? !site.replicas().isStored(order.group()) : !isProvisional(replica)) {
                end();
            }
            if (!equals(byGroup.get(order.group()))) {
                forgetMembers.run();
                return;
            }
            site.loop().schedule(site.timeouts(1), this::tick);
            if (hasFailed && successor != null) {
                keep(successor);
            } else if (replica != null && hasFailed) {
                discard(replica);
            } else if (replica != null) {
                site.sendToGroup(replica.status(), order.members(), order);
            }
        }

        private boolean isProvisional(Replica replica) {
            NodeStatus status = replica.status();
            return replica.node().incarnation().equals(order.target().incarnation())
                    && !(status.configuration()
                                    .isVoter(site.id(), replica.node().incarnation())
                            && status.configurationIndex() <= status.commitIndex());
        }

        private void discard(Replica replica) {
            try {
                Step.Discard step = new Step.Discard(
                        order.group(), order.cluster(), order.target().incarnation(), order.members());
                var unused = discards.begin(step).whenComplete((nothing, failure) -> {
                    if (failure instanceof InvalidRequestException && equals(byGroup.get(order.group()))) {
                        foundMember(replica.status().configuration());
                    }
                });
            } catch (InvalidRequestException mustStay) {
                end();
            }
        }

        /** A late driver may have added the observer again, and then stopped. A new order ends that move. */
        private void foundMember(Configuration known) {
            boolean isStaged = known.member(site.id()).stream().allMatch(self -> self.suffrage() == Suffrage.OBSERVER);
            if (order.isProvisional() && isStaged) {
                keep(order.withNumber(Long.signum(order.number()) * site.nonce()));
            } else {
                end();
            }
        }

        void end() {
            if (byGroup.remove(order.group(), this)) {
                marks.forget(order.group());
            }
        }
    }
}
