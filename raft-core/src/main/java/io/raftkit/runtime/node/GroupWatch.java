package io.raftkit.runtime.node;

import io.raftkit.consensus.HostHeartbeats;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;

/** One node's part in its host's watch on other hosts. The defaults are those of a lone node. From any thread. */
public interface GroupWatch {
    GroupWatch LONE = new GroupWatch() {};

    /** Receives changes of hosts, which need not be members of the group. Does not block. */
    interface Listener {
        /** See {@link io.raftkit.consensus.Input.HostChanged}. */
        void hostChanged(NodeId host);

        /** The host has restarted, and no closed connection has shown that. */
        void hostRestarted(NodeId host);
    }

    /** The beats for the core of a group with these settings. */
    default HostHeartbeats beats(RaftConfig ofGroup) {
        return HostHeartbeats.NONE;
    }

    /** Reports changes from now on, and at once the hosts that beat. */
    default void start(Listener listener) {}

    /** Ends this node's part. May be called more than once. */
    default void stop() {}

    /** Notes whether the node waits for a write to its log. */
    default void writing(boolean isWriting) {}

    /** Notes that a write to its log has become durable. */
    default void written() {}

    /** Notes a change of role, term or leader, for the host's summary. */
    default void roleChanged(NodeStatus status) {}

    /** Whether a line that many groups may write at once gets its own level, or only DEBUG. */
    default boolean mayLog() {
        return true;
    }
}
