package io.raftkit.model;

import org.jspecify.annotations.Nullable;

/**
 * A consistent view of a server's Raft state at one moment.
 *
 * @param leader the leader of {@code term}; null if unknown
 * @param commitIndex the last entry known to be committed
 * @param lastApplied the last entry applied to the state machine
 * @param firstIndex the first entry in the log; {@code lastIndex + 1} if the log is empty
 * @param lastIndex the last entry in the log
 * @param snapshotIndex the last entry that the latest snapshot covers; 0 if there is no snapshot
 * @param configuration the configuration in effect; without members before the cluster is bootstrapped
 * @param configurationIndex the entry that holds the configuration; 0 if there is none. A request to change the members
 *     must give this index, to show which configuration it replaces
 */
public record NodeStatus(
        NodeId id,
        ServerRole role,
        long term,
        @Nullable NodeId leader,
        long commitIndex,
        long lastApplied,
        long firstIndex,
        long lastIndex,
        long snapshotIndex,
        Configuration configuration,
        long configurationIndex) {

    /** This status with another {@code lastApplied}. */
    public NodeStatus withLastApplied(long index) {
        return new NodeStatus(
                id,
                role,
                term,
                leader,
                commitIndex,
                index,
                firstIndex,
                lastIndex,
                snapshotIndex,
                configuration,
                configurationIndex);
    }

    /** This status with another configuration. */
    public NodeStatus with(Configuration other) {
        return new NodeStatus(
                id,
                role,
                term,
                leader,
                commitIndex,
                lastApplied,
                firstIndex,
                lastIndex,
                snapshotIndex,
                other,
                configurationIndex);
    }

    /** This status after the server has stopped: it is not the leader, and knows none. */
    public NodeStatus stopped() {
        return new NodeStatus(
                id,
                isLeader() ? ServerRole.FOLLOWER : role,
                term,
                null,
                commitIndex,
                lastApplied,
                firstIndex,
                lastIndex,
                snapshotIndex,
                configuration,
                configurationIndex);
    }

    /** Whether the server is the leader. */
    public boolean isLeader() {
        return role == ServerRole.LEADER;
    }
}
