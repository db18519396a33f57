package io.raftkit.client.jobs;

import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.NodeId;
import java.util.List;

/**
 * Goal: the host is marked as drained, is a member of no group, and has no replica.
 *
 * @param targets the hosts that may receive the replicas; empty for all other hosts
 */
public record DrainHost(NodeId host, List<NodeId> targets) implements Goal {
    public DrainHost {
        targets = List.copyOf(targets);
    }

    @Override
    public void check(Survey survey) {
        HostPreconditions.answering(survey, host);
        if (targets.contains(host)) {
            throw new InvalidRequestException("host " + host + " cannot be drained to itself: name other targets");
        }
        targets.forEach(target -> HostPreconditions.requireTarget(survey, target));
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        Plan plan = marking(survey, host, true);
        Planner planner = new Planner(survey).onlyTo(targets).avoid(failed);
        for (Relocation group : Relocation.all(survey, plan)) {
            if (!group.isSuperseded() && !group.requireKnownMembers()) {
                continue;
            }
            if (!group.isMember(host) || group.isSuperseded()) {
                CleanHost.clean(group, host);
            } else if (group.requireReady()) {
                group.moveAway(host, planner, List.of());
                planner.checkZones(group.name(), group.voters(), plan);
            }
        }
        return plan;
    }

    /** The reverse goal: the host accepts replicas and leadership again. */
    public static Goal undo(NodeId host) {
        return (survey, failed) -> marking(survey, host, false);
    }

    private static Plan marking(Survey survey, NodeId host, boolean isDrained) {
        Plan plan = new Plan();
        if (HostPreconditions.answering(survey, host).isDrained() != isDrained) {
            String action = isDrained ? "mark as drained" : "mark as not drained";
            plan.add(new Task("host " + host, action, null, hosts -> hosts.run(host, new Step.MarkDrained(isDrained))));
        }
        return plan;
    }
}
