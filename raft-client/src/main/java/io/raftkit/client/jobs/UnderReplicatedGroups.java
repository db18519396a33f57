package io.raftkit.client.jobs;

import io.raftkit.deployment.Lineage;
import io.raftkit.deployment.Step;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The groups that a recovery or restore has started with one voter, and has not grown to full size yet. The membership
 * alone cannot show this, because an operator may want a small group. So the job stores a marker on the first host
 * before it starts the group, and deletes the marker when it is done.
 */
public final class UnderReplicatedGroups {
    private final Map<GroupId, Map<NodeId, Step.MarkGrowing>> marks = new TreeMap<>();

    public UnderReplicatedGroups(Survey survey) {
        survey.hosts()
                .forEach((id, host) -> host.growing()
                        .forEach(mark -> marks.computeIfAbsent(mark.group(), name -> new TreeMap<>())
                                .put(id, mark)));
    }

    /** Wraps the task that starts a cluster on this host, so that the marker is stored first. */
    static Task marked(Task begin, NodeId host, Step.MarkGrowing mark) {
        return mark.voters() <= 1
                ? begin
                : new Task(
                        begin.subject(),
                        begin.action(),
                        begin.target(),
                        hosts -> hosts.run(host, mark)
                                .thenCompose(done -> begin.work().apply(hosts)));
    }

    /** The number of voters that an unfinished recovery or restore has planned for the group; 0 if there is none. */
    int wanted(SurveyedGroup group) {
        return marks.getOrDefault(group.name(), Map.of()).values().stream()
                .filter(mark -> Lineage.supersedes(group.cluster(), mark.parent()))
                .mapToInt(Step.MarkGrowing::voters)
                .max()
                .orElse(0);
    }

    /**
     * Plans to delete the group's {@code Step.MarkGrowing} markers, after the tasks that are already planned for it.
     */
    void finish(GroupId name, Plan plan) {
        for (NodeId host : marks.getOrDefault(name, Map.of()).keySet()) {
            plan.add(Task.of(name, "mark as finished", host, new Step.MarkGrowing(name, ClusterId.NONE, 0)));
        }
    }

    /** How many voters the group lacks, and which command adds them. */
    public Optional<String> problem(SurveyedGroup group) {
        int wanted = wanted(group);
        int voters = wanted == 0 ? 0 : group.configuration().voters().size();
        if (voters == 0 || voters >= wanted) {
            return Optional.empty();
        }
        return Optional.of("has " + voters + " of " + wanted + " voters, because its "
                + (Lineage.formerVoters(group.cluster()) > 0
                        ? "recovery is unfinished: run 'raftkit group regrow'"
                        : "restore is unfinished: repeat 'raftkit group restore'"));
    }

    void warn(Survey survey, Plan plan) {
        if (!marks.isEmpty()) {
            survey.groups().forEach(group -> problem(group).ifPresent(text -> plan.warn(group.name(), text)));
        }
    }
}
