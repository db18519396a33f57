package io.raftkit.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The load of a node, for metrics and operators.
 *
 * @param followers how far the other members are behind; empty unless the node leads
 * @param queues the queues of this node and their limits
 * @param peers the other members, and whether this node is connected to them
 * @param sessions the number of open sessions of clients, in the whole cluster
 * @param isDiskFull whether the disk of the log is full
 * @param differences the divergences found for this node and, if it is the leader, for the other members
 * @param certificateExpiry when the certificate of its transport expires; empty if the transport knows of none
 * @param isQuiet whether the node's group runs on hosts and is idle (quiescent), so that it sends heartbeats only
 *     rarely
 */
public record NodeGauges(
        List<Follower> followers,
        List<Queue> queues,
        List<Peer> peers,
        int sessions,
        boolean isDiskFull,
        List<ReplicaDifference> differences,
        Optional<Instant> certificateExpiry,
        boolean isQuiet) {
    /**
     * A follower's progress as seen by the leader. Until the follower answers, a new leader assumes it has no entries.
     *
     * @param matchIndex the last entry that is known to be durable there
     * @param missingEntries the entries that it lacks
     * @param missingBytes their approximate size
     * @param behind the approximate age of the oldest of them
     * @param silence the time since its last message or, while the group is idle, the last heartbeat of its host
     */
    public record Follower(
            NodeId id, long matchIndex, long missingEntries, long missingBytes, Duration behind, Duration silence) {}

    /**
     * A bounded queue.
     *
     * @param name {@code commands} or {@code queries} of this node's clients without an answer, {@code messages} that
     *     are not processed, {@code uncommitted} entries, commands that are {@code waiting} for admission, those that
     *     are {@code admitted} but not yet committed or answered by the leader, or {@code sending} to another server
     * @param peer the destination of a {@code sending} queue
     * @param maxBytes its limit, a setting of the node or of its transport. The limit of {@code admitted} follows the
     *     measured rate of the links and disks, and {@code bytes} can exceed it
     */
    public record Queue(String name, Optional<NodeId> peer, long bytes, long maxBytes) {}

    /**
     * Another member.
     *
     * @param isConnected whether this node can send messages to it; true if the transport does not know
     */
    public record Peer(NodeId id, boolean isConnected) {}
}
