package io.raftkit.deployment;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import java.util.List;

/**
 * One operation that an administrative job requests from one host. A step is idempotent, and succeeds only when it is
 * complete. The host rechecks the preconditions, because the job's view of the deployment may be outdated.
 */
public sealed interface Step {
    /** Creates this host's replica of a new group. */
    record Create(GroupId group, List<Endpoint> members) implements Step {}

    /**
     * Moves a replica; can be sent to any member's host. The leader lets the target catch up, and swaps it for the
     * source, which may be dead. If both are the same host, an empty replica takes the place of a lost one. The source
     * keeps its replica.
     */
    record Move(GroupId group, ClusterId cluster, NodeId source, Endpoint target) implements Step {}

    /** Like a {@link Move} without a source: the target becomes one more voter. */
    record Add(GroupId group, ClusterId cluster, Endpoint target) implements Step {}

    /**
     * Deletes this host's replica, once the group's leader confirms that the replica's removal is committed. The host
     * sends its question to {@code members}.
     */
    record Discard(GroupId group, ClusterId cluster, Incarnation incarnation, List<Endpoint> members) implements Step {}

    /** Sets whether this host is drained: it then refuses new replicas and leadership, also after a restart. */
    record MarkDrained(boolean isDrained) implements Step {}

    /**
     * Durably records that the cluster recovered or restored from {@code parent} must still grow to {@code voters}
     * voters. A value of 0 deletes the record.
     */
    record MarkGrowing(GroupId group, ClusterId parent, int voters) implements Step {}

    /** Takes this host's replica of a superseded cluster out of service, and keeps its data. */
    record SetAside(GroupId group, ClusterId cluster) implements Step {}

    /** Begins a new cluster from this host's replica, if the old cluster has no majority without {@code lost}. */
    record Recover(GroupId group, ClusterId cluster, List<NodeId> lost) implements Step {}
}
