package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Goal;
import io.raftkit.client.jobs.Plan;
import io.raftkit.client.jobs.ReplaceHosts;
import io.raftkit.client.jobs.Survey;
import io.raftkit.client.jobs.Task;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** One run of {@code host replace}. Records what the job's surveys show, for its last line. */
final class HostReplacement implements Goal {
    private final ReplaceHosts goal;
    private final Set<NodeId> replaced = new TreeSet<>();
    private final Set<NodeId> silent = new TreeSet<>();

    HostReplacement(ReplaceHosts goal) {
        this.goal = goal;
    }

    @Override
    public Set<NodeId> lost() {
        return goal.lost();
    }

    @Override
    public void check(Survey survey) {
        goal.check(survey);
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        replaced.addAll(goal.pending(survey));
        lost().stream().filter(id -> survey.silent().containsKey(id)).forEach(silent::add);
        return goal.plan(survey, failed);
    }

    /** The result of a job that has succeeded. */
    String summary() {
        List<NodeId> untouched =
                goal.dead().stream().filter(id -> !replaced.contains(id)).toList();
        List<String> results = new ArrayList<>();
        if (!replaced.isEmpty()) {
            results.add(
                    "the replicas of " + Deployment.names(replaced) + " are replaced in the groups that were found");
        }
        if (!untouched.isEmpty()) {
            results.add("nothing was replaced for " + Deployment.names(untouched)
                    + ": the id is mistyped, an earlier job has done the work, or no group has lost a replica there");
        }
        String text = String.join("; ", results) + ". " + Deployment.notIncluded(goal.dead())
                + ": restore any with 'raftkit group restore DIR --missing'";
        String ids = silent.stream().map(NodeId::value).collect(Collectors.joining(","));
        return silent.isEmpty()
                ? text
                : text + ". To stop 'raftkit status' from asking " + ids + ", remove " + ids + " from --client and from"
                        + " the other hosts' members or cluster file, and restart them one at a time. Until then, add "
                        + ids + " to RAFTKIT_WITHOUT";
    }
}
