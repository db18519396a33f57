package io.raftkit.client.port;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.client.HostReport;
import io.raftkit.client.protocol.ClientHandshake.Refusal;
import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.HostReports;
import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.transport.netty.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The groups of a host, and the requests that concern the host itself. Used on the event loop of the port. */
public final class HostTarget implements PortTarget {
    /** The steps of {@link #place}. */
    public enum Step {
        CREATE,
        JOIN,
        REMOVE,
        MOVE,
        DRAIN
    }

    /** A peer that has named no client port in this time has none, or is down. */
    private static final long NANOS_TO_HEAR = TimeUnit.SECONDS.toNanos(2);

    private final RaftHost host;
    private final List<Endpoint> configured;

    /** Starts and removes replicas, which waits for the disk and the application. It has a thread only meanwhile. */
    private final ExecutorService worker;

    /** The moves and drains that go on, so that a client that asks again waits for the same one. */
    private final Map<String, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

    /** For each peer, the time at which it was first seen. */
    private final Map<NodeId, Long> peerSince = new HashMap<>();

    private Map<NodeId, Endpoint> ports = Map.of();
    private MemberPorts hosts = new MemberPorts(0, List.of(), List.of());
    private @Nullable HostPort own;

    /** The group {@code default} may have lone nodes as members, which exchange their ports within the group. */
    private @Nullable RaftNode ofDefault;

    public HostTarget(RaftHost host, List<Endpoint> configured) {
        this.host = host;
        this.configured = configured;
        this.worker = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), // its requests count against the limit of their connection
                new DefaultThreadFactory("raftkit-" + host.id() + "-placement", true));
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
    public void advertise(HostPort address) {
        own = Advertisement.address(address, Optional.of(host.endpoint().address()))
                .orElse(null);
        if (own != null) {
            host.advertiseClientPort(own.toString());
        }
        refresh();
    }

    @Override
    public boolean refresh() {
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

    /** This host and the others that it has heard of. Those without an address are expected to name one soon. */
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

    /** The encoded {@link HostReport}. */
    Bytes report() {
        return HostReports.encode(HostReports.of(host));
    }

    /**
     * Creates, removes or moves replicas of this host. The text of the request is the {@link Step} and the group's
     * name; each line of its body is a member or a target.
     */
    CompletableFuture<Void> place(Frame request) {
        String[] words = request.text().split(" ", 2);
        Step step = Step.valueOf(words[0]);
        String group = words.length == 2 ? words[1] : "";
        List<Endpoint> endpoints =
                request.body().toUtf8().lines().map(Endpoint::parse).toList();
        if (step == Step.MOVE && endpoints.size() != 1) {
            throw new InvalidRequestException("a move has one target, not " + endpoints);
        }
        String key = request.text() + endpoints;
        return switch (step) {
            case CREATE -> CompletableFuture.runAsync(() -> create(GroupId.of(group), endpoints), worker);
            case JOIN -> CompletableFuture.runAsync(() -> join(GroupId.of(group), endpoints), worker);
            case REMOVE -> CompletableFuture.runAsync(() -> host.remove(GroupId.of(group)), worker);
            case MOVE -> once(key, () -> host.move(GroupId.of(group), endpoints.get(0)));
            case DRAIN -> once(key, () -> host.drain(endpoints, progress -> {}));
        };
    }

    /** Can be repeated, because a client may have reached only some of the members. */
    private void create(GroupId group, List<Endpoint> members) {
        RaftNode node = host.node(group).orElse(null);
        if (node == null) {
            node = host.group(group).members(members).start();
        }
        List<NodeId> present = node.status().configuration().endpoints().stream()
                .map(Endpoint::id)
                .sorted()
                .toList();
        if (!present.isEmpty()
                && !present.equals(members.stream().map(Endpoint::id).sorted().toList())) {
            throw new InvalidRequestException(
                    "the group " + group + " exists on " + id() + " with the members " + present);
        }
        NodeHealth health = node.health();
        if (!health.isLive()) {
            throw new InvalidRequestException("the group " + group + " exists on " + id() + ", but " + health.reason());
        }
    }

    private void join(GroupId group, List<Endpoint> known) {
        if (host.node(group).isEmpty()) {
            host.group(group).join(known.toArray(Endpoint[]::new)).start();
        }
    }

    private CompletableFuture<Void> once(String key, Supplier<CompletableFuture<Void>> work) {
        CompletableFuture<Void> present = running.get(key);
        if (present != null && !present.isDone()) {
            return present;
        }
        CompletableFuture<Void> begun = CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, worker);
        running.put(key, begun);
        var unused = begun.whenComplete((done, failure) -> running.remove(key, begun));
        return begun;
    }

    @Override
    public void close() {
        worker.shutdown();
    }
}
