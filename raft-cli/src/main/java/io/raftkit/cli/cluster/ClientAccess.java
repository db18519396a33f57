package io.raftkit.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkit.client.GroupClient;
import io.raftkit.client.RaftClient;
import io.raftkit.client.RemoteAdministration;
import io.raftkit.client.ServerReport;
import io.raftkit.client.ServerVersions;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import io.raftkit.server.setup.Addresses;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Accesses a cluster through the client ports of any program that embeds RaftKit. */
final class ClientAccess implements ClusterAccess {
    private static final int LEADER_SECONDS = 5;

    private final List<Endpoint> listed;
    private final RaftClient client;

    /** Null for lone nodes, and for the group {@code default} if no group is named. */
    private final @Nullable GroupClient group;

    private final RemoteAdministration administration;

    ClientAccess(RaftClient client, List<Endpoint> listed, @Nullable GroupId group) {
        this.listed = listed;
        this.client = client;
        this.group = group == null ? null : client.group(group);
        this.administration = this.group == null ? client.administration() : this.group.administration();
    }

    private List<Endpoint> known() {
        return group == null ? client.servers() : group.servers();
    }

    /** The first listed server; for a group, the first that is a member, or any member if none is listed. */
    private NodeId first() throws IOException {
        if (group == null) {
            return listed.get(0).id();
        }
        get(administration.status()); // finds the members
        return known().get(0).id();
    }

    static <T> T get(CompletableFuture<T> answer) throws IOException {
        try {
            return answer.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RaftException failure) {
                throw new IOException(failure.getMessage(), failure);
            }
            throw e;
        }
    }

    /**
     * The leader's status, because other servers may lack the last change; any server's if the leader does not answer.
     */
    private NodeStatus status() throws IOException {
        NodeStatus any = get(administration.status());
        NodeId leader = any.leader();
        if (leader == null
                || any.isLeader()
                || known().stream().map(Endpoint::id).noneMatch(leader::equals)) {
            return any;
        }
        return administration
                .report(leader)
                .thenApply(ServerReport::status)
                .orTimeout(LEADER_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> any)
                .join();
    }

    @Override
    public JsonNode members() throws IOException {
        return members(status());
    }

    @Override
    public Optional<JsonNode> committedMembers() throws IOException {
        NodeStatus status = status();
        boolean isCommitted = status.commitIndex() >= status.configurationIndex();
        return isCommitted && !status.configuration().isJoint() ? Optional.of(members(status)) : Optional.empty();
    }

    private static JsonNode members(NodeStatus status) {
        NodeId leader = status.leader();
        ObjectNode document = Cluster.JSON.createObjectNode();
        document.put("leader", leader == null ? null : leader.value());
        document.put("configurationIndex", status.configurationIndex());
        ArrayNode members = document.putArray("members");
        for (Member member : status.configuration().members()) {
            members.addObject()
                    .put("id", member.id().value())
                    .put("addr", member.address())
                    .put("suffrage", member.suffrage().name().toLowerCase(Locale.ROOT));
        }
        return document;
    }

    @Override
    public ObjectNode servers() throws IOException {
        Configuration configuration = status().configuration();
        Map<NodeId, CompletableFuture<ServerReport>> reports = new TreeMap<>();
        Map<NodeId, CompletableFuture<Optional<ServerVersions>>> versions = new TreeMap<>();
        for (Endpoint server : known()) {
            reports.computeIfAbsent(server.id(), administration::report);
            versions.computeIfAbsent(server.id(), administration::versions);
        }
        ObjectNode views = Cluster.JSON.createObjectNode();
        configuration
                .members()
                .forEach(member -> views.putObject(member.id().value()).put("reason", "not named by --client"));
        reports.forEach((id, report) -> {
            ObjectNode view = view(report);
            Objects.requireNonNull(versions.get(id))
                    .exceptionally(failure -> Optional.empty())
                    .join()
                    .ifPresent(known -> add(known, view));
            if (view.has("role") || configuration.concerns(id)) { // otherwise a former member
                views.set(id.value(), view);
            }
        });
        return views;
    }

    private static void add(ServerVersions versions, ObjectNode view) {
        view.put("version", versions.raftKit());
        view.put("supportedFeatureLevel", versions.supported().features());
        view.put("supportedApplicationVersion", versions.supported().application());
    }

    private static ObjectNode view(CompletableFuture<ServerReport> answer) {
        ObjectNode view = Cluster.JSON.createObjectNode();
        ServerReport report;
        try {
            report = get(answer);
        } catch (IOException e) {
            return view.put("reason", "no answer: " + e.getMessage());
        }
        NodeStatus status = report.status();
        NodeId leader = status.leader();
        view.put("role", status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        view.put("term", status.term());
        view.put("leader", leader == null ? null : leader.value());
        view.put("last", status.lastIndex());
        view.put("committed", status.commitIndex());
        view.put("applied", status.lastApplied());
        view.put("reason", report.health().reason());
        view.put("cause", report.health().cause().name().toLowerCase(Locale.ROOT));
        ArrayNode connected = view.putArray("connected");
        report.connected().forEach(id -> connected.add(id.value()));
        ClusterId cluster = status.configuration().clusterId();
        view.put("clusterId", cluster.equals(ClusterId.NONE) ? null : cluster.toString());
        view.put("featureLevel", status.configuration().levels().features());
        view.put("applicationVersion", status.configuration().levels().application());
        return view;
    }

    @Override
    public boolean add(Endpoint member) throws IOException {
        NodeStatus status = status();
        if (status.configuration().concerns(member.id())) {
            throw new IOException("node " + member.id() + " is already a member");
        }
        for (Endpoint other : status.configuration().endpoints()) {
            if (Addresses.areSame(other.address(), member.address())) {
                throw new IOException("node " + other + " is already a member");
            }
        }
        return change(status, status.configuration().with(Member.joining(member, Suffrage.LEARNER)));
    }

    @Override
    public boolean remove(NodeId id) throws IOException {
        NodeStatus status = status();
        if (!status.configuration().concerns(id)) {
            throw new IOException("node " + id + " is not a member");
        }
        return change(status, status.configuration().without(id));
    }

    private boolean change(NodeStatus now, Configuration target) throws IOException {
        try {
            get(administration.changeMembership(target, now.configurationIndex()));
            return true;
        } catch (IOException e) {
            if (e.getCause() instanceof OutcomeUnknownException) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void transferLeadership(@Nullable NodeId id) throws IOException {
        get(id == null ? administration.transferLeadership() : administration.transferLeadership(id));
    }

    @Override
    public SnapshotStream backup() throws IOException {
        return get(administration.backup());
    }

    @Override
    public Optional<Snapshot> takeFreshSnapshot() throws IOException {
        try (SnapshotStream taken = get(administration.backup(first()))) {
            return Optional.of(taken.snapshot());
        } catch (IOException e) {
            if (e.getCause() instanceof InvalidRequestException) { // or a missing right, which takeSnapshot reports
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public String takeSnapshot() throws IOException {
        try {
            return "up to entry " + get(administration.snapshot(first()));
        } catch (IOException e) {
            throw e.getCause() instanceof ReadTimeoutException
                    ? new IOException("the snapshot is not complete, and may still be written: " + e.getMessage(), e)
                    : e;
        }
    }

    @Override
    public void requireServing() throws IOException {
        NodeHealth health = get(administration.report(first())).health();
        if (!health.isReady()) {
            throw new IOException(health.reason());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
