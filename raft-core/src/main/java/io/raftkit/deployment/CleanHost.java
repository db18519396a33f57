package io.raftkit.deployment;

import io.raftkit.model.NodeId;
import java.util.List;

/** The host has only replicas that the leaders of their groups count as members. */
public record CleanHost(NodeId host) implements Goal {
    @Override
    public void check(Survey survey) {
        Slips.answering(survey, host);
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        check(survey);
        Plan plan = new Plan();
        Relocation.all(survey, plan).forEach(group -> clean(group, host));
        return plan;
    }

    static void clean(Relocation group, NodeId host) {
        if (!group.isOn(host)) {
            return;
        }
        if (group.isSuperseded()) {
            group.setAside(host);
        } else if (group.requireReady()) {
            if (group.isMember(host)) {
                group.requireReplica(host);
            } else {
                group.discard(host);
            }
        }
    }
}
