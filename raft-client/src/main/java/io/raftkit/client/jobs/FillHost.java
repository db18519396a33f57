package io.raftkit.client.jobs;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Goal: the host has its fair share of replicas. Replicas move here from hosts with at least two more groups, unless
 * that would concentrate a group in one zone. The host also takes a replica of each group whose majority is in one
 * other zone, if that spreads the group better.
 */
public record FillHost(NodeId host) implements Goal {
    @Override
    public void check(Survey survey) {
        HostPreconditions.requireTarget(survey, host);
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        check(survey);
        Plan plan = new Plan();
        Planner planner = new Planner(survey).onlyTo(List.of(host)).avoid(failed);
        SortedMap<NodeId, Queue<Offer>> offers = new TreeMap<>();
        for (Relocation group : Relocation.all(survey, plan)) {
            if (group.isSuperseded() || !group.requireKnownMembers()) {
                continue;
            }
            if (group.voters().contains(host) || group.isLearner(host)) {
                finish(group, survey);
            } else if (!group.hasNamesake(host)) {
                group.awaitMoves();
                group.voters().stream()
                        .filter(id -> survey.hosts().containsKey(id))
                        .map(source -> new Offer(group, source, survey, planner, host))
                        .filter(offer -> offer.keepsZones)
                        .forEach(offer -> offers.computeIfAbsent(offer.source, id -> new PriorityQueue<>(Offer.ORDER))
                                .add(offer));
            }
        }
        take(offers.values(), planner, plan);
        return plan;
    }

    /** Completes a move to this host: deletes the source replica that an interrupted run may have left behind. */
    private void finish(Relocation group, Survey survey) {
        if (group.requireReady()) {
            group.requireReplica(host);
            survey.hosts().keySet().stream().filter(group::isLeftOver).forEach(group::discard);
        }
    }

    private void take(Collection<Queue<Offer>> bySource, Planner planner, Plan plan) {
        Comparator<Offer> best = Offer.RANK.thenComparingInt(offer -> -planner.load(offer.source));
        Set<GroupId> taken = new HashSet<>();
        while (true) {
            Offer offer = bySource.stream()
                    .filter(queue -> !queue.isEmpty())
                    .min(Comparator.comparing(Queue::element, best))
                    .map(Queue::remove)
                    .orElse(null);
            if (offer == null) {
                return;
            }
            Relocation group = offer.group;
            boolean helps = offer.improvesZones || planner.load(offer.source) > planner.load(host) + 1;
            if (!helps || !taken.add(group.name())) {
                continue;
            }
            if (!planner.takes(host, group.name())) {
                plan.block(
                        group.name(),
                        "host " + host + " is full before it has its share: free its disk, or raise maxGroups");
                return;
            }
            if (group.requireReady()) {
                group.moveAway(offer.source, planner, List.of());
                planner.checkZones(group.name(), group.voters(), plan);
            }
        }
    }

    /** A replica that could move to the host. */
    private static final class Offer {
        static final Comparator<Offer> RANK = Comparator.comparing((Offer offer) -> !offer.improvesZones)
                .thenComparing(offer -> !offer.isBegun)
                .thenComparingInt(offer -> offer.failures);
        static final Comparator<Offer> ORDER = RANK.thenComparing(offer -> offer.group.name());

        final Relocation group;
        final NodeId source;
        final boolean keepsZones;
        final boolean improvesZones;
        final int failures;
        final boolean isBegun;

        Offer(Relocation group, NodeId source, Survey survey, Planner planner, NodeId target) {
            List<NodeId> staying = group.votersWithout(source);
            int relief = planner.inZoneOf(source, staying) - planner.inZoneOf(target, staying);
            this.group = group;
            this.source = source;
            this.keepsZones = relief >= 0;
            this.improvesZones = relief > 0
                    && planner.isInMajorityZone(source, group.voters())
                    && !HostPreconditions.answering(survey, target).zone().isEmpty();
            this.failures = planner.failures(target, group.name());
            this.isBegun = planner.isCatchingUp(target, group.name());
        }
    }
}
