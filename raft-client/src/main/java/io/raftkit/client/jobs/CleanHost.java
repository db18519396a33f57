package io.raftkit.client.jobs;

import io.raftkit.model.NodeId;
import java.util.List;

/** Goal: these hosts keep only replicas that their group's leader still counts as members. */
public record CleanHost(List<NodeId> hosts) implements Goal {
    public CleanHost {
        hosts = hosts.stream().distinct().toList();
    }

    public CleanHost(NodeId host) {
        this(List.of(host));
    }

    @Override
    public void check(Survey survey) {
        hosts.forEach(host -> HostPreconditions.answering(survey, host));
    }

    @Override
    public Plan plan(Survey survey, List<Task> failed) {
        check(survey);
        Plan plan = new Plan();
        for (Relocation group : Relocation.all(survey, plan)) {
            if (hosts.stream().anyMatch(group::isOn)
                    && (group.isSuperseded() || (group.requireNoRival() && group.requireReady()))) {
                hosts.forEach(host -> clean(group, host));
            }
        }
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
