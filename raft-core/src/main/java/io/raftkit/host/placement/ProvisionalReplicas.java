package io.raftkit.host.placement;

import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.host.Replica;
import io.raftkit.host.placement.Note.Order;
import io.raftkit.host.placement.Note.Report;
import io.raftkit.host.placement.Note.State;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * The replicas that this host has only for a move that has not ended. It keeps their orders on disk, and repeats them
 * until it learns the outcome. So a move ends even if all other hosts have forgotten it, and the replica of one that
 * has failed is discarded.
 */
final class ProvisionalReplicas {
    private final Site site;
    private final Marks marks;
    private final Discards discards;
    private final Map<GroupId, Watch> byGroup = new HashMap<>();

    ProvisionalReplicas(Site site, Marks marks, Discards discards) {
        this.site = site;
        this.marks = marks;
        this.discards = discards;
    }

    /** This host has offered a replica to a move. A repeated move takes over from the earlier one. */
    void offered(Order order, Incarnation replica) {
        Watch present = byGroup.get(order.group());
        boolean isNew = (present != null && present.order.target().incarnation().equals(replica))
                ? present.hasFailed && present.order.number() != order.number()
                : order.isProvisional();
        if (isNew) {
            Order kept = order.with(replica, true, false);
            marks.keep(kept);
            watch(kept);
        }
    }

    void watch(Order order) {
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
            if (replica != null && hasFailed) {
                discard();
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

        private void discard() {
            try {
                Step.Discard step = new Step.Discard(
                        order.group(), order.cluster(), order.target().incarnation(), order.members());
                var unused = discards.begin(step).whenComplete((nothing, failure) -> {
                    if (failure instanceof InvalidRequestException) {
                        end();
                    }
                });
            } catch (InvalidRequestException mustStay) {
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
