package io.raftkit.server.routes;

import io.raftkit.Administration;
import io.raftkit.client.admin.MemberChanges;
import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.RaftException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three members without a cluster. Node 1 leads; each change is made at once, or fails with a set failure. */
public final class FixedAdministration implements Administration {
    static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));

    final Map<NodeId, Incarnation> newIncarnations = new HashMap<>();
    Configuration configuration = new Configuration(
            CLUSTER,
            IntStream.rangeClosed(1, 3)
                    .mapToObj(id -> new Member(node(id), "127.0.0.1:600" + id, new Incarnation(new UUID(0, id))))
                    .toList());
    long index = 7;
    public boolean isSlow;

    @Nullable
    NodeId leader = node(1);

    @Nullable
    NodeId transferTarget;

    @Nullable
    RaftException failure;

    static NodeId node(int id) {
        return NodeId.of(Integer.toString(id));
    }

    List<String> members() {
        return configuration.members().stream().map(Member::toString).toList();
    }

    public MemberRoutes routes(Duration limit) {
        return new MemberRoutes(
                new MemberChanges(
                        this,
                        this::view,
                        () -> CompletableFuture.completedFuture(0L),
                        member -> Optional.ofNullable(newIncarnations.get(member))),
                this::view,
                limit);
    }

    @Override
    public CompletableFuture<NodeStatus> status() {
        return CompletableFuture.completedFuture(view());
    }

    private NodeStatus view() {
        ServerRole role = node(1).equals(leader) ? ServerRole.LEADER : ServerRole.FOLLOWER;
        return new NodeStatus(node(1), role, 3, leader, 9, 9, 1, 9, 0, configuration, index);
    }

    @Override
    public CompletableFuture<Long> changeMembership(Configuration target, long expectedIndex) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (isSlow) {
            return new CompletableFuture<>();
        }
        if (expectedIndex != index) {
            return CompletableFuture.failedFuture(new ConfigurationConflictException("it is another one"));
        }
        configuration = target;
        index++;
        return CompletableFuture.completedFuture(index);
    }

    @Override
    public CompletableFuture<Void> transferLeadership() {
        return transferLeadership(null);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(@Nullable NodeId target) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        transferTarget = target;
        leader = target == null ? node(2) : target;
        return CompletableFuture.completedFuture(null);
    }
}
