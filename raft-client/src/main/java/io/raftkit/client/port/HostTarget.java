package io.raftkit.client.port;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.client.admin.DeploymentText;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.client.admin.Operation;
import io.raftkit.client.protocol.ClientHandshake.Refusal;
import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.HostReports;
import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.client.protocol.Requests;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PortTarget} of a host: finds the node of each group, and serves requests to the host itself. Thread-safe.
 */
public final class HostTarget implements PortTarget {

    /** A peer that has not advertised a client port within this time is assumed to have none, or to be down. */
    private static final long NANOS_TO_HEAR = TimeUnit.SECONDS.toNanos(2);

    private final RaftHost host;
    private final List<Endpoint> configured;

    private final PeerPorts others;
    private final HostOperations operations;

    /** For each peer, the time at which it was first seen. */
    private final Map<NodeId, Long> peerSince = new HashMap<>();

    private volatile Map<NodeId, Endpoint> ports = Map.of();
    private volatile MemberPorts hosts = new MemberPorts(0, List.of(), List.of());
    private @Nullable HostPort own;

    /**
     * The node of the group {@code default} through which this port was advertised. That group may include standalone
     * nodes, which learn client ports only within the group.
     */
    private @Nullable RaftNode ofDefault;

    public HostTarget(RaftHost host, List<Endpoint> configured, @Nullable TlsOptions tls, boolean isPlainTextAllowed) {
        this.host = host;
        this.configured = configured;
        this.others = new PeerPorts(host.id(), tls, isPlainTextAllowed, () -> ports);
        this.operations = HostOperations.portOpens(host, others);
    }

    @Override
    public NodeId id() {
        return host.id();
    }

    @Override
    public Optional<RaftNode> node(String group) {
        return host.node(GroupId.of(group));
    }

    @Override
    public Optional<Refusal> refusal(String group) {
        NodeHealth health = node(group).map(RaftNode::health).orElse(null);
        String replica = "its replica of the group " + group;
        if (health == null) {
            return Optional.of(
                    host.isStored(GroupId.of(group))
                            ? new Refusal(Remedy.WAIT, replica + " does not run")
                            : new Refusal(Remedy.NO_GROUP, "this host has no group " + group));
        } else if (health.cause() == NodeHealth.Cause.REMOVED) {
            return Optional.of(new Refusal(Remedy.NO_GROUP, replica + " is no longer a member"));
        }
        return health.isLive()
                ? Optional.empty()
                : Optional.of(
                        new Refusal(Remedy.WAIT, Failure.shortened(replica + " has stopped: " + health.reason())));
    }

    @Override
    public synchronized void advertise(HostPort address) {
        own = Advertisement.address(address, Optional.of(host.endpoint().address()))
                .orElse(null);
        if (own != null) {
            host.advertiseClientPort(own.toString());
        }
        refresh();
    }

    @Override
    public void addRiskSource(RiskSource source) {
        host.addRiskSource(source);
    }

    @Override
    public void removeRiskSource(RiskSource source) {
        host.removeRiskSource(source);
    }

    @Override
    public synchronized boolean refresh() {
        Map<NodeId, Endpoint> known = new TreeMap<>();
        configured.forEach(port -> known.put(port.id(), port));
        RaftNode node = host.node(GroupId.DEFAULT).orElse(null);
        if (node != null && own != null) {
            if (!node.equals(ofDefault)) {
                node.advertiseClientPort(own.toString());
            }
            node.clientPorts().forEach(port -> known.put(port.id(), port));
        }
        ofDefault = own == null ? null : node;
        host.clientPorts().forEach(port -> known.put(port.id(), port));
        ports = known;
        long now = System.nanoTime();
        Set<NodeId> peers = host.peers();
        peerSince.keySet().retainAll(peers);
        Set<NodeId> named = new TreeSet<>(known.keySet());
        for (NodeId peer : peers) {
            if (now - peerSince.computeIfAbsent(peer, id -> now) < NANOS_TO_HEAR) {
                named.add(peer);
            }
        }
        hosts = new MemberPorts(0, List.copyOf(named), List.copyOf(known.values()));
        return true;
    }

    /**
     * The known hosts, including this one, with their client ports. A new peer that has not advertised a port yet is
     * listed without an address for {@link #NANOS_TO_HEAR}.
     */
    MemberPorts hosts() {
        return hosts;
    }

    @Override
    public @Nullable MemberPorts directory(RaftNode node) {
        NodeStatus status = node.status();
        List<NodeId> members =
                status.configuration().endpoints().stream().map(Endpoint::id).toList();
        List<Endpoint> addresses =
                members.stream().map(ports::get).filter(Objects::nonNull).toList();
        return members.contains(host.id()) ? new MemberPorts(status.configurationIndex(), members, addresses) : null;
    }

    /** Serves a request that concerns the host itself, and returns the body of the answer. */
    CompletableFuture<Bytes> serve(Frame request, String token) {
        Operation operation = Requests.operation(request).orElseThrow();
        return switch (operation) {
            case LIST_GROUPS ->
                completedFuture(
                        request.value() == Requests.FACTS
                                ? DeploymentText.encode(operations.facts())
                                : HostReports.encode(
                                        HostReports.of(host, request.text()),
                                        request.text().isEmpty() ? host.risks() : List.of()));
            case RUN_STEP -> operations.run(DeploymentText.step(request.body())).thenApply(done -> Bytes.EMPTY);
            case DRAIN -> operations.drain(endpoints(request)).thenApply(done -> Bytes.EMPTY);
            default -> change(operation, request, token).thenApply(done -> Bytes.EMPTY);
        };
    }

    private CompletableFuture<Void> change(Operation operation, Frame request, String token) {
        GroupId group = GroupId.of(Requests.argument(request));
        return switch (operation) {
            case CREATE_GROUP -> operations.create(group, endpoints(request), others.apply(token));
            case JOIN_GROUP -> operations.join(group, endpoints(request), others.apply(token));
            case START_GROUP -> operations.start(group);
            case REMOVE_GROUP -> operations.remove(group);
            case MOVE_GROUP -> operations.move(group, target(request));
            case UPLOAD_BACKUP -> operations.restores().upload(group, request.value(), request.body());
            case RESTORE_GROUP ->
                operations.restores().restore(group, file -> backup(request.body(), file), others.apply(token));
            default -> throw new IllegalArgumentException(operation + " is not an operation of a host");
        };
    }

    /**
     * Parses the request's body, which has one endpoint per line: the members of a group, or the targets of a move or
     * drain.
     */
    private static List<Endpoint> endpoints(Frame request) {
        return request.body().toUtf8().lines().map(Endpoint::parse).toList();
    }

    private static Endpoint target(Frame request) {
        List<Endpoint> targets = endpoints(request);
        if (targets.size() != 1) {
            throw new IllegalArgumentException("a move has one target, not " + targets);
        }
        return targets.getFirst();
    }

    private static SnapshotStream backup(Bytes description, Path state) throws IOException {
        try {
            Snapshot snapshot = Snapshot.decode(description);
            return new SnapshotStream(snapshot, SnapshotStore.verified(snapshot, Files.newInputStream(state)));
        } catch (CorruptRecordException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        operations.portClosed(others);
        others.close();
    }
}
