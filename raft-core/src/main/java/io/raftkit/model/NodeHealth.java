package io.raftkit.model;

import java.time.Duration;

/**
 * Whether a node works, and why not. If a node could not serve a write or a linearizable read for three to four
 * election timeouts, {@code cause} and {@code reason} say why, whether or not a client has asked.
 *
 * @param isLive whether the node runs. Depends on this process alone: not on other nodes, a leader or a full disk. Only
 *     a restart helps a node that is not live
 * @param isReady whether the node takes part in its cluster, knows a leader and is not stuck, so that it can serve
 *     clients. After its start, it must also once have applied all entries that the leader had committed
 * @param withoutLeader the time since a leader was last known, or since the node was started; zero if one is known
 * @param reason what is wrong, such as {@code n1 has known no leader for 12 s: n2 and n3 are not connected}; empty if
 *     nothing is. A node that is ready may have a problem as well, such as a full disk or a {@link ReplicaDifference}
 * @param cause the first problem that {@code reason} names, for programs and metrics. Contact with a foreign cluster
 *     appears in {@code reason} and as a {@link Risk}, but has no cause of its own
 */
public record NodeHealth(boolean isLive, boolean isReady, Duration withoutLeader, String reason, Cause cause) {

    /** The kinds of problems. Later versions may add more. */
    public enum Cause {
        /** Nothing is wrong. */
        NONE,
        /** The node is not started, is closed, or has failed. */
        STOPPED,
        /** The node was removed from its cluster. */
        REMOVED,
        /** The node has lost its data, and is not re-added yet. */
        LOST_DATA,
        /**
         * The node is new, and its cluster has not bootstrapped or has not added it. On a host, also used if a recovery
         * or restore has superseded the node's cluster.
         */
        NOT_A_MEMBER,
        /** The disk of the log is full. */
        LOG_DISK_FULL,
        /** A write to the log does not finish. */
        LOG_DISK_HUNG,
        /** The state machine cannot commit its state to disk, usually because its disk is full. */
        STATE_DISK_FULL,
        /** The state machine's commit of its state to disk does not finish. */
        STATE_DISK_HUNG,
        /** The state machine, or a callback of a future, does not return. */
        STATE_MACHINE_HUNG,
        /** The node is restoring a snapshot. */
        RESTORING,
        /** The node knows no leader: it is cut off, or no majority runs. */
        NO_LEADER,
        /** The node knows a leader, but its reads are not confirmed or its entries are not committed. */
        NO_QUORUM,
        /** The node has not caught up since its start, or has not applied entries that were committed a while ago. */
        BEHIND,
        /** The state machines of members have given different results: see {@link ReplicaDifference}. */
        REPLICAS_DIFFER,
        /** Only the reason names the problem: the Raft thread hangs, or a server of another version has reported it. */
        OTHER
    }

    /** Health whose cause is {@link Cause#NONE} if {@code reason} is empty, and otherwise {@link Cause#OTHER}. */
    public NodeHealth(boolean isLive, boolean isReady, Duration withoutLeader, String reason) {
        this(isLive, isReady, withoutLeader, reason, reason.isEmpty() ? Cause.NONE : Cause.OTHER);
    }
}
