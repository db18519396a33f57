package io.raftkit.client;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that a host reports.
 *
 * @param address the host's Raft address; empty if the host has not answered
 * @param replicas all replicas that the host stores, sorted by group name
 * @param problem why the host has not answered; empty if it has
 */
public record HostReport(NodeId host, String address, List<Replica> replicas, String problem) {
    /**
     * A group's replica on one host.
     *
     * @param role null if the replica does not run
     * @param leader the leader that it knows, if any
     * @param members the members that it knows
     * @param problem why the replica is unhealthy; empty if nothing is wrong
     */
    public record Replica(
            GroupId group,
            @Nullable ServerRole role,
            @Nullable NodeId leader,
            List<NodeId> members,
            String problem) {}
}
