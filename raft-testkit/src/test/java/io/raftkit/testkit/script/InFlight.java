package io.raftkit.testkit.script;

import io.raftkit.consensus.Message;
import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import java.util.Collection;

/**
 * A message that was sent and is not delivered yet.
 *
 * @param cluster the sender's cluster
 */
record InFlight(NodeId from, NodeId to, ClusterId cluster, Message message) {
    /**
     * Whether a server of cluster {@code other} accepts this message: sender and receiver are in the same cluster, or
     * one of them is in no cluster yet.
     */
    boolean isOf(ClusterId other) {
        boolean eitherIsNew = cluster.equals(ClusterId.NONE) || other.equals(ClusterId.NONE);
        return eitherIsNew || cluster.equals(other);
    }

    boolean isAmong(Collection<NodeId> servers) {
        return servers.contains(from) && servers.contains(to);
    }

    /** The message type, for example {@code AppendEntries}. */
    String kind() {
        return message.getClass().getSimpleName();
    }

    /** The message as a line of a transcript. */
    @Override
    public String toString() {
        return from + " > " + to + "  " + MessageFormatter.of(message);
    }
}
