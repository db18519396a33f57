package io.raftkit.deployment;

import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * A replica, as its host reports it.
 *
 * @param incarnation {@link Incarnation#UNKNOWN} if the host does not tell
 * @param status null if it does not run
 * @param problem the reason of its health; empty if nothing is wrong
 */
public record ReplicaFacts(
        GroupId group, Incarnation incarnation, @Nullable NodeStatus status, String problem) {
    /** {@link ClusterId#NONE} if it does not run, or has not joined a cluster yet. */
    public ClusterId cluster() {
        return status == null ? ClusterId.NONE : status.configuration().clusterId();
    }
}
