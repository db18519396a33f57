package io.raftkit.spi;

import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotProgress;
import java.util.List;

/**
 * Receives the events of a node, one at a time and in order, on a thread that does nothing else. A method may wait for
 * another operation of the node; further events wait meanwhile. Exceptions are logged and ignored.
 */
public interface NodeListener {
    /** Ignores all events. */
    NodeListener NONE = new NodeListener() {};

    /**
     * The role, term or leader has changed. A node that fails reports that it no longer leads. The state of a new
     * leader may still lack committed commands: begin a leader's work in {@link #leaderReady}, and end it here.
     */
    default void roleChanged(NodeStatus status) {}

    /**
     * This node leads, and has applied an entry of its own term, so its state contains all commands that earlier
     * leaders have committed. Called at most once a term, between the calls of {@link #roleChanged} that begin and end
     * the leadership. This does not guarantee mutual exclusion: a former leader may not know yet that it was replaced.
     */
    default void leaderReady(long term) {}

    /** A new configuration is active. */
    default void configurationChanged(Configuration configuration) {}

    /** A snapshot of the node's own state is durable. */
    default void snapshotTaken(Snapshot snapshot) {}

    /** A snapshot that is being taken, sent or received has made progress. Called often. */
    default void snapshotProgress(SnapshotProgress progress) {}

    /** The state was restored from a snapshot: from another node, or at the start, from the node's own store. */
    default void snapshotInstalled(Snapshot snapshot) {}

    /**
     * The node's disk is empty, but the node is a member of its cluster: its data was lost. It neither votes nor
     * acknowledges entries until it is re-added as a learner, by the leader or by you.
     */
    default void identityLost() {}

    /**
     * The members of a new cluster were started with different member lists, so the cluster cannot bootstrap. Called
     * again when the differences change.
     *
     * @param differences one sentence for each member that differs, with both addresses; empty once all lists agree
     */
    default void membersDiffer(List<String> differences) {}

    /**
     * The node is new, but the members listed in its settings already form a cluster that does not include it. Add the
     * node to that cluster, or restart the node with {@code join}.
     */
    default void notAMember(Configuration cluster) {}

    /** The node was removed from its cluster, and can be stopped. */
    default void removed() {}

    /**
     * On the leader: a member has restarted with an empty disk. It neither votes nor acknowledges entries until it is
     * re-added as a learner with {@code now}, the {@link Incarnation} of its new storage. The leader does that a minute
     * after it last heard from the former incarnation, if {@link Admission} allows it.
     *
     * <p>To re-add the member at once, call
     * {@code changeMembers(old -> old.with(old.member(id).orElseThrow().with(now).with(Suffrage.LEARNER)))}.
     */
    default void memberLostData(NodeId member, Incarnation now) {}

    /** A write to the log has become durable; writing and syncing it took {@code nanos} nanoseconds. */
    default void synced(long nanos) {}

    /**
     * The disk of the log is full. While this node leads, it refuses commands and tries to hand over its leadership.
     */
    default void diskFull() {}

    /** The disk of the log has space again. */
    default void diskHasRoom() {}

    /** A server has sent an invalid message, which is ignored: it may be faulty or misconfigured. */
    default void suspicious(NodeId from, String what) {}

    /**
     * A member has produced other results or events than the other members, or has another state, and nothing has shown
     * that the states are equal. Called once on the leader, and once on that member.
     */
    default void replicaDiffers(ReplicaDifference difference) {}

    /** The node has failed and stopped. Close it, and start it again once the cause is removed. */
    default void failed(Throwable cause) {}
}
