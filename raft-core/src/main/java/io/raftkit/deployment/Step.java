package io.raftkit.deployment;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import java.util.List;

/**
 * One change that a job asks of one host. It can be repeated, and succeeds only when it is complete. The host checks
 * its conditions itself, because the survey behind it may be outdated.
 */
public sealed interface Step {
    /** Creates this host's replica of a new group. */
    record Create(GroupId group, List<Endpoint> members) implements Step {}

    /**
     * At any member's host: the leader lets the target catch up, and swaps it for the source, which may be dead. If
     * both are the same host, an empty replica takes the place of a lost one. The source keeps its replica.
     */
    record Move(GroupId group, ClusterId cluster, NodeId source, Endpoint target) implements Step {}

    /** Like a {@link Move} without a source: the target becomes one more voter. */
    record Add(GroupId group, ClusterId cluster, Endpoint target) implements Step {}

    /** Deletes this host's replica, if the leader among these members confirms that its removal is committed. */
    record Discard(GroupId group, ClusterId cluster, Incarnation incarnation, List<Endpoint> members) implements Step {}

    /** Sets whether this host refuses replicas and leaders, also after a restart. */
    record MarkDrained(boolean isDrained) implements Step {}

    /**
     * Records on this host, also for a restart, that the successor of a cluster must still grow to so many voters. With
     * 0, deletes the group's mark.
     */
    record MarkGrowing(GroupId group, ClusterId parent, int voters) implements Step {}

    /** Takes this host's replica of a superseded cluster out of service, and keeps its data. */
    record SetAside(GroupId group, ClusterId cluster) implements Step {}

    /** Begins a new cluster from this host's replica, if the old one has no majority without the lost hosts. */
    record Recover(GroupId group, ClusterId cluster, List<NodeId> lost) implements Step {}
}
