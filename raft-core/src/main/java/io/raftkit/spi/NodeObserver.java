package io.raftkit.spi;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Receives measurements of a node, for metrics. See {@code RaftNode.addObserver}.
 *
 * <p>Called on the node's own threads, several times for each command: a method must return at once and never block.
 * Exceptions are logged and ignored. {@link NodeListener} is for code that may block.
 */
public interface NodeObserver {
    /** Ignores all measurements, and costs next to nothing. */
    NodeObserver NONE = new NodeObserver() {};

    /** The stages that a command passes on its way from the client to its result. */
    enum Stage {
        /** From the request until the node processes it, including the wait for admission. */
        QUEUE,
        /** Writing and syncing the log of the leader. */
        LEADER_DISK,
        /** From sending entries to a follower until its answer arrives, without the time of the follower's disk. */
        NETWORK,
        /** Writing and syncing the log of a follower, as the follower has told the leader. */
        FOLLOWER_DISK,
        /** From the commit until the state machine has applied it. */
        APPLY
    }

    /** The requests of a node's clients. */
    enum Request {
        /** A command, also of a session. */
        COMMAND,
        /** A query. */
        QUERY,
        /** A change of members or leader, or a request for a snapshot. */
        ADMINISTRATION
    }

    /**
     * A batch of commands has passed a stage together.
     *
     * @param server the server where the time was spent: the follower for {@link Stage#NETWORK} and {@link
     *     Stage#FOLLOWER_DISK}, otherwise this node
     */
    default void passed(Stage stage, NodeId server, long nanos) {}

    /** A request was answered after {@code nanos} nanoseconds, callbacks of its future included. */
    default void answered(Request request, long nanos, @Nullable Throwable failure) {}

    /** One write to the log contains {@code entries} entries of {@code bytes} bytes together. */
    default void appended(int entries, long bytes) {}

    /** Writing and syncing the log took {@code nanos} nanoseconds. */
    default void synced(long nanos) {}

    /** The role, term or leader has changed. */
    default void roleChanged(NodeStatus status) {}

    /** A new configuration is active. */
    default void configurationChanged(Configuration configuration) {}

    /** A snapshot of the node's own state is durable. */
    default void snapshotTaken(Snapshot snapshot) {}

    /** The state was restored from a snapshot. */
    default void snapshotInstalled(Snapshot snapshot) {}

    /**
     * The state machine, a future's callback or the {@link NodeListener} has not returned for an election timeout.
     *
     * @param what the blocked code, such as "the listener"
     */
    default void heldUp(String what) {}
}
