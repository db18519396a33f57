package io.raftkit.runtime.node;

import io.raftkit.consensus.MemberPolicy;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Suffrage;
import io.raftkit.runtime.limits.NodeLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a node, the initial members of its cluster, and its configuration.
 *
 * @param members the members of a new cluster, this node included; for a node that joins an existing cluster, itself
 *     and the members to contact
 * @param joinAs whether the node joins an existing cluster as a learner or as an observer; null if it does not join one
 * @param config limits and timeouts
 * @param random decides election timeouts and the first request number
 * @param isNonBlocking whether the state machine and the callbacks of clients never block, so that they may run on the
 *     raft loop
 * @param linger how long a batch of proposals may wait for further ones
 * @param maxLinger how long it may wait while that raises the throughput
 * @param levels the highest feature level and application version that this node supports
 * @param outvoting the evidence of divergence that a majority needs to mark this node's state as wrong
 * @param limits its part of the limits of its host
 * @param bootstrap when the node, if its stores are empty, may begin a new cluster
 * @param holdsVersion whether a new version of the application becomes active only after an operator has confirmed it
 * @param memberPolicy how it replaces and removes silent members while it leads
 */
public record NodeSettings(
        GroupId group,
        NodeId self,
        List<Endpoint> members,
        @Nullable Suffrage joinAs,
        RaftConfig config,
        RandomGenerator random,
        boolean isNonBlocking,
        Duration linger,
        Duration maxLinger,
        Levels levels,
        Outvoting outvoting,
        NodeLimits limits,
        Bootstrap bootstrap,
        boolean holdsVersion,
        MemberPolicy memberPolicy,
        Restarts restarts) {
    /**
     * How the state outlasts a change of the build.
     *
     * @param checkpointTimeout how long a clean stop may take to save the state; zero for no checkpoints
     * @param acceptResultsBefore a replay may give other results to the entries before this time
     */
    public record Restarts(Duration checkpointTimeout, Instant acceptResultsBefore) {}

    public NodeSettings {
        members = List.copyOf(members);
        long named = members.stream().map(Endpoint::id).distinct().count();
        if (named < members.size()) {
            throw new IllegalArgumentException("a member is named twice among " + members);
        }
        if (members.stream().noneMatch(member -> member.id().equals(self))) {
            throw new IllegalArgumentException(self + " is not among the members " + members);
        }
        if (joinAs == Suffrage.VOTER) {
            throw new IllegalArgumentException(self + " can join as a learner or an observer, not as a voter at once");
        }
    }

    /** These settings, with no command, batch or piece of a snapshot above {@code bytes}. */
    public NodeSettings withPayloadsUpTo(int bytes) {
        return new NodeSettings(
                group,
                self,
                members,
                joinAs,
                config.withPayloadsUpTo(bytes),
                random,
                isNonBlocking,
                linger,
                maxLinger,
                levels,
                outvoting,
                limits,
                bootstrap,
                holdsVersion,
                memberPolicy,
                restarts);
    }

    /** These settings, with the limits of a host. */
    public NodeSettings within(NodeLimits ofHost) {
        return new NodeSettings(
                group,
                self,
                members,
                joinAs,
                config,
                random,
                isNonBlocking,
                linger,
                maxLinger,
                levels,
                outvoting,
                ofHost,
                bootstrap,
                holdsVersion,
                memberPolicy,
                restarts);
    }

    /** Whether the node, if its stores are empty, waits for an existing cluster instead of bootstrapping one. */
    public boolean neverBootstraps() {
        return bootstrap == Bootstrap.NEVER;
    }

    /** Whether a replay may give other results to an entry with this timestamp. */
    public boolean acceptsResultsAt(long timestamp) {
        return Instant.ofEpochMilli(timestamp).isBefore(restarts.acceptResultsBefore());
    }

    public Duration checkpointTimeout() {
        return restarts.checkpointTimeout();
    }

    /** The id and address of this node. */
    public Endpoint endpoint() {
        return members.stream()
                .filter(member -> member.id().equals(self))
                .findFirst()
                .orElseThrow();
    }

    /** The {@link #members} other than this node. */
    public List<Endpoint> others() {
        return members.stream().filter(member -> !member.id().equals(self)).toList();
    }

    /** Names the node in log lines and threads. */
    @Override
    public String toString() {
        return group.equals(GroupId.DEFAULT) ? self.toString() : self + "/" + group;
    }
}
