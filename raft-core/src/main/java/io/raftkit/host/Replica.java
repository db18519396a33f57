package io.raftkit.host;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.NodeRuntime;

/** A replica whose node was started. */
public record Replica(GroupId group, NodeRuntime node, FirstMembers first, GroupPlan plan) {
    public NodeStatus status() {
        return node.monitor().status();
    }
}
