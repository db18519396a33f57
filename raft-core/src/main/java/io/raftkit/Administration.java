package io.raftkit;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.SnapshotStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Changes the members and the leader of a cluster through any of its servers: through a {@link RaftNode} in this
 * process, or through a client of servers in other processes. Servers that do not lead forward requests to the leader.
 *
 * <pre>{@code
 * Endpoint n4 = Endpoint.parse("n4=host4:7000");
 * administration.changeMembers(now -> now.with(Member.joining(n4, Suffrage.LEARNER))).get();
 * administration.changeMembers(now -> now.without(NodeId.of("n1"))).get();
 * administration.transferLeadership(NodeId.of("n2")).get();
 * }</pre>
 */
public interface Administration {
    /** The members and the leader, as a server knows them. */
    CompletableFuture<NodeStatus> status();

    /**
     * Changes the members of the cluster, or the duration of its leader lease (§6). Any difference between the present
     * and the target configuration is allowed, because the leader takes safe steps: new voters are observers until they
     * have caught up, and if more than one voter changes, the cluster passes through a joint configuration.
     *
     * <p>The future completes with the index of the new configuration once that is committed. It fails with
     * {@code NotLeaderException} if no leader is known; {@code ConfigurationConflictException} if the current
     * configuration is not the expected one, or another change is in progress; {@code UnreachableException} if a new
     * voter does not catch up; {@code InvalidRequestException}; and {@code OutcomeUnknownException} if the leader
     * changes meanwhile, or has not answered a forwarded request within {@code requestTimeout}.
     *
     * @param target the new members and lease
     * @param expectedConfigurationIndex the {@link NodeStatus#configurationIndex} of the configuration that
     *     {@code target} was derived from. The index stays valid if later configurations have only raised the feature
     *     level or application version
     */
    CompletableFuture<Long> changeMembership(Configuration target, long expectedConfigurationIndex);

    /**
     * Derives the new members from the current ones. After a concurrent change, the future fails with {@code
     * ConfigurationConflictException}, and you can try again.
     */
    default CompletableFuture<Long> changeMembers(UnaryOperator<Configuration> change) {
        return status().thenCompose(
                        status -> changeMembership(change.apply(status.configuration()), status.configurationIndex()));
    }

    /** Transfers leadership to the most suitable other voter. */
    CompletableFuture<Void> transferLeadership();

    /**
     * Transfers leadership to this voter (diss. 3.10). The leader refuses proposals until the target has taken over or
     * an election timeout has passed.
     *
     * <p>The future completes when the leader no longer leads. It fails with {@code UnreachableException} if the target
     * has not taken over within an election timeout; then the leader continues. It also fails with
     * {@code NotLeaderException}, and with {@code InvalidRequestException} if the target is not a voter.
     *
     * <p>A transfer also fails if the target's state machine is more than two election timeouts behind its log, for
     * example while it restores a large snapshot, or if its disk is full. If such a node wins an election, it
     * transfers leadership to a voter that has neither problem.
     */
    CompletableFuture<Void> transferLeadership(NodeId target);

    /**
     * Takes a snapshot that contains every write acknowledged before this call, and opens it. Later snapshots do not
     * disturb the stream. Read it on a thread of your own, and close it; {@code Backups} of raft-server saves it as a
     * file.
     *
     * <p>The future has no time limit while the snapshot is being written. It fails like a linearizable read if the
     * server cannot reach a leader, and with {@code StorageException} if the snapshot cannot be written.
     */
    default CompletableFuture<SnapshotStream> backup() {
        return CompletableFuture.failedFuture(
                new InvalidRequestException(getClass().getName() + " makes no backups"));
    }
}
