package io.raftkit.host;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.runtime.NodeRuntime;
import java.util.List;

/** A replica whose node was started. */
public record Replica(GroupId group, NodeRuntime node, FirstMembers first, GroupPlan plan) {
    /** The members with which it was started to begin a new group; none if it joins one. */
    public List<Endpoint> firstMembers() {
        return first.joinAs() != null ? List.of() : first.members();
    }
}
