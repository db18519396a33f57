package io.raftkit.server.routes;

import io.raftkit.RaftNode;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.phrases.Log;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.FormerMembers;
import io.raftkit.server.setup.Json;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.server.setup.Spelling;
import io.raftkit.spi.NodeListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Remembers the events of a node that its server acts on or shows. */
public final class NodeEvents implements NodeListener {
    private static final Log LOG = Log.of(NodeEvents.class);

    private static final String REMOVED =
            "this node was removed from the cluster and does not know its current members."
                    + " To add it again, start it with an empty data directory and {join}";
    private static final String DISK_FULL =
            "the disk of the log is full, or the log cannot create a file: while this node leads, it refuses writes";

    /** The texts that differ between a standalone node and a group of a host. */
    private record Advice(String removed, String listsDiffer, Function<Configuration, String> howToJoin) {}

    private final NodeId self;
    private final Supplier<Advice> advice;
    private final FormerMembers former;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final ActiveSnapshots snapshots = new ActiveSnapshots(System::nanoTime);

    /**
     * Why this node, which belongs to no cluster yet, cannot bootstrap or join one, and the remedy; null if there is no
     * problem.
     */
    private volatile @Nullable String obstacle;

    private volatile @Nullable Announcements announcements;

    /** Whether another node has reported that this node was removed. The local log may lack the removal entry. */
    private volatile boolean isRemoved;

    public NodeEvents(ServerPlan plan, FormerMembers former) {
        this(
                plan.self().id(),
                former,
                () -> new Advice(
                        REMOVED,
                        (plan.file() == null ? "the lists of members" : "the cluster files")
                                + " differ, correct them and restart those nodes: ",
                        plan::howToJoin));
    }

    private NodeEvents(NodeId self, FormerMembers former, Supplier<Advice> advice) {
        this.self = self;
        this.former = former;
        this.advice = advice;
    }

    /** The events of a group's node on the host {@code self}. */
    public static NodeEvents ofGroup(NodeId self, GroupId group) {
        return new NodeEvents(self, new FormerMembers(null), () -> {
            String remedy = "remove this replica with DELETE " + GroupPath.to(group) + "?local=true";
            return new Advice(
                    "this host was removed from the group: " + remedy,
                    "the lists of members differ, remove the group and create it again: ",
                    cluster ->
                            "host " + self + " is not a member of the running group " + group + " " + cluster.members()
                                    + ": add it with POST " + GroupPath.to(group) + "/members, or " + remedy);
        });
    }

    /** Forwards each new configuration to {@code target}. Call this before the node starts. */
    public void announceTo(Announcements target) {
        announcements = target;
    }

    /** Completes with the cause when the node has failed. */
    public CompletableFuture<Throwable> failure() {
        return failure;
    }

    /** The status of the node, without the node itself among the members if it was removed. */
    public NodeStatus status(RaftNode node) {
        NodeStatus status = node.status();
        return isRemoved ? status.with(status.configuration().without(status.id())) : status;
    }

    /** The answer to {@code GET /status}. */
    public HttpResponse document(RaftNode node, Spelling spelling) {
        NodeStatus status = status(node);
        NodeHealth health = node.health();
        String note = null;
        if (status.role() == ServerRole.NEWCOMER) {
            note = obstacle;
        } else if (isRemoved) {
            note = spelling.text(advice.get().removed());
        } else if (health.cause() == NodeHealth.Cause.LOG_DISK_FULL) {
            note = DISK_FULL;
        }
        Map<String, @Nullable Object> document =
                StatusDocument.fields(status, health, node.failure(), snapshots.list(), Optional.ofNullable(note));
        document.putAll(StatusDocument.versions(status.configuration(), node));
        node.toleratedFailures().ifPresent(count -> document.put("toleratedFailures", count));
        document.put("risks", StatusDocument.risks(node.risks()));
        return HttpResponse.json(Json.write(document));
    }

    @Override
    public void failed(Throwable cause) {
        failure.complete(cause);
    }

    @Override
    public void configurationChanged(Configuration configuration) {
        isRemoved &= !configuration.concerns(self);
        Announcements target = announcements;
        if (target != null) {
            target.configured(configuration);
        }
        former.configured(configuration);
    }

    @Override
    public void removed() {
        isRemoved = true;
    }

    @Override
    public void snapshotProgress(SnapshotProgress progress) {
        snapshots.progressed(progress);
    }

    @Override
    public void membersDiffer(List<String> differences) {
        obstacle = differences.isEmpty() ? null : advice.get().listsDiffer() + String.join("; ", differences);
    }

    @Override
    public void notAMember(Configuration cluster) {
        String howToJoin = advice.get().howToJoin().apply(cluster);
        LOG.error(howToJoin);
        obstacle = howToJoin;
    }
}
