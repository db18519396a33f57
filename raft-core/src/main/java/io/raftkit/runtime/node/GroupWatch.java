package io.raftkit.runtime.node;

import io.raftkit.consensus.HostHeartbeats;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import java.util.OptionalLong;

/** Connects one node to its host's monitoring of other hosts. The defaults suit a standalone node. From any thread. */
public interface GroupWatch {
    GroupWatch STANDALONE = new GroupWatch() {};

    /** Receives changes in the status of other hosts, which need not be members of the group. Must not block. */
    interface Listener {
        /** See {@link io.raftkit.consensus.Input.HostChanged}. */
        void hostChanged(NodeId host);

        /** Reports a restart of the host that no closed connection has revealed. */
        void hostRestarted(NodeId host);
    }

    /** The host heartbeats as seen by the core of a group with these settings. */
    default HostHeartbeats beats(RaftConfig ofGroup) {
        return HostHeartbeats.NONE;
    }

    /** When the raft loop is due to send the next host heartbeats, by its clock; empty for a standalone node. */
    default OptionalLong nextBeatAt() {
        return OptionalLong.empty();
    }

    /** Reports the hosts that are sending heartbeats now, and all later changes. */
    default void start(Listener listener) {}

    /** Unregisters this node. May be called more than once. */
    default void stop() {}

    /** Records whether the node waits for a write to its log. */
    default void writing(boolean isWriting) {}

    /** Records that a write to its log has become durable. */
    default void written() {}

    /** Records a change of role, term or leader, for the host's summary. */
    default void roleChanged(NodeStatus status) {}

    /** Whether to log a line at its normal level. False means DEBUG, because many groups are logging at once. */
    default boolean mayLog() {
        return true;
    }
}
