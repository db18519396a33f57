package io.raftkit.host;

import io.raftkit.model.GroupId;
import io.raftkit.runtime.NodeRuntime;

/** A replica whose node was started by this plan. */
public record Replica(GroupId group, NodeRuntime node, GroupPlan plan) {}
