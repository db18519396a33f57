package io.raftkit.client.jobs;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;

/**
 * Goal: all {@link UnderReplicatedGroups} have their planned number of voters. Unlike a recovery, this job starts no
 * new cluster, so it loses no writes and may run after lost hosts have returned.
 *
 * @param kept the groups that keep their current voters, and are only marked as finished
 */
public record RegrowGroups(List<GroupId> kept) implements Goal {
    @Override
    public void check(Survey survey) {
        Set<GroupId> known = SameNameClusters.in(survey).keySet();
        for (GroupId name : kept) {
            if (!known.contains(name)) {
                throw new InvalidRequestException("there is no group " + name + ": see 'raftkit group list'");
            }
        }
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        Plan plan = new Plan();
        Planner planner = new Planner(survey).avoid(failed);
        for (SameNameClusters named : SameNameClusters.in(survey).values()) {
            if (kept.contains(named.name())) {
                named.unfinished().finish(named.name(), plan);
            } else {
                named.current().stream()
                        .filter(group -> named.unfinished().wanted(group) > 0)
                        .forEach(group -> regrow(group, named, planner, plan));
            }
        }
        return plan;
    }

    /**
     * Grows the group, unless replicas of its former cluster remain. Those may have accepted writes since the recovery,
     * so the operator must clean them up first.
     */
    private static void regrow(SurveyedGroup group, SameNameClusters named, Planner planner, Plan plan) {
        List<NodeId> old = named.all().stream()
                .filter(group::supersedes)
                .flatMap(each -> each.replicas().keySet().stream())
                .toList();
        if (old.isEmpty()) {
            named.regrow(group, named.unfinished().wanted(group), planner, plan);
        } else {
            plan.block(
                    group.name(),
                    "superseded replicas are on " + Plan.names(old) + ": first run 'raftkit host clean' for each host");
        }
    }
}
