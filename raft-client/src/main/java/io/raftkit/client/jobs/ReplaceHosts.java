package io.raftkit.client.jobs;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Goal: no group has a member on the dead hosts. A dead host that is also listed as a target has restarted with an
 * empty disk, and gets its own replicas back.
 *
 * @param targets the hosts that may receive the new replicas; empty for all hosts
 */
public record ReplaceHosts(List<NodeId> dead, List<NodeId> targets) implements Goal {
    public ReplaceHosts {
        dead = dead.stream().distinct().sorted().toList();
        targets = List.copyOf(targets);
        if (dead.isEmpty()) {
            throw new IllegalArgumentException("name at least one dead host");
        }
    }

    @Override
    public Set<NodeId> lost() {
        Set<NodeId> lost = new TreeSet<>(dead);
        targets.forEach(lost::remove);
        return lost;
    }

    @Override
    public void check(Survey survey) {
        for (NodeId host : lost()) {
            if (survey.hosts().containsKey(host)) {
                throw new InvalidRequestException("host " + host + " answers, so it is not dead. To retire it, run"
                        + " 'raftkit host drain " + host + "'. If it has lost its disk, add --to " + host);
            }
        }
        targets.forEach(host -> HostPreconditions.requireTarget(survey, host));
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        Plan plan = new Plan();
        Planner planner = new Planner(survey).onlyTo(targets).avoid(failed);
        for (Relocation group : Relocation.all(survey, plan)) {
            List<NodeId> gone =
                    dead.stream().filter(host -> isGone(group, host)).toList();
            if (group.isSuperseded() || !group.requireKnownMembers() || gone.isEmpty() || !group.requireReady()) {
                continue;
            }
            for (NodeId host : gone) {
                if (targets.contains(host)) {
                    group.move(host, HostPreconditions.answering(survey, host).endpoint());
                } else {
                    group.moveAway(host, planner, lost());
                }
            }
            planner.checkZones(group.name(), group.voters(), plan);
        }
        return plan;
    }

    /** The dead hosts that still have a replica to replace. */
    public List<NodeId> pending(Survey survey) {
        List<Relocation> groups = Relocation.all(survey, new Plan());
        return dead.stream()
                .filter(host -> groups.stream().anyMatch(group -> !group.isSuperseded() && isGone(group, host)))
                .toList();
    }

    private boolean isGone(Relocation group, NodeId host) {
        return group.isMember(host) && (!targets.contains(host) || !group.holdsMember(host) || group.awaitsVote(host));
    }
}
