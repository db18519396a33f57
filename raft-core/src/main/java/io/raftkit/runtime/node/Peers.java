package io.raftkit.runtime.node;

import io.raftkit.consensus.Message;
import io.raftkit.deployment.Lineage;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The other servers: tells the transport their addresses, addresses messages to them, and recognizes messages that
 * belong to another cluster.
 */
@NodeScope
public final class Peers {
    private static final int MAX_FORMER_MEMBERS = 64;

    private final Transport transport;
    private final NodeSettings settings;
    private final CompletableFuture<Void> configured = new CompletableFuture<>();

    /**
     * Current members, former members and other known servers, the most recently added last. Used on the raft loop once
     * it runs.
     */
    private final Map<NodeId, Endpoint> known = new LinkedHashMap<>();

    private volatile ClusterId cluster = ClusterId.NONE;

    private volatile Configuration configuration = new Configuration(ClusterId.NONE, List.of());

    @Inject
    public Peers(Transport transport, NodeSettings settings) {
        this.transport = transport;
        this.settings = settings;
    }

    /** Sends a message, best effort. From any thread. */
    public void send(NodeId to, Message message) {
        transport.send(to, new Envelope(settings.group(), cluster, message));
    }

    /**
     * The other members, in the current configuration or, if there is none yet, in the list that the user has
     * configured. From any thread.
     */
    public List<NodeId> members() {
        List<Endpoint> members = configuration.endpoints();
        return (members.isEmpty() ? settings.members() : members)
                .stream()
                        .map(Endpoint::id)
                        .filter(id -> !id.equals(settings.self()))
                        .toList();
    }

    /** The current configuration. From any thread. */
    public Configuration configuration() {
        return configuration;
    }

    /** The feature level of the current configuration. From any thread. */
    public int features() {
        return configuration.levels().features();
    }

    /** The application version of the current configuration. From any thread. */
    public int activeVersion() {
        return configuration.levels().application();
    }

    /** See {@link Transport#link}. */
    public Optional<Transport.Link> link(NodeId peer) {
        return transport.link(peer);
    }

    /** See {@link Transport#certificateExpiry}. */
    public Optional<Instant> certificateExpiry() {
        return transport.certificateExpiry();
    }

    /** The most bytes of a command, result or other payload that one message to another server can carry. */
    public int maxPayloadBytes() {
        return transport.maxPayloadBytes();
    }

    /** The cluster of this node. From any thread. */
    public ClusterId cluster() {
        return cluster;
    }

    /** Completes with the first configuration. */
    public CompletionStage<Void> configured() {
        return configured;
    }

    /** Sets the cluster of this node: from now on, messages from another one are ignored. */
    public void belongTo(ClusterId own) {
        cluster = own;
    }

    /**
     * Connects to the members of the recovered configuration, and passes the addresses that the user has configured to
     * the transport as hints. If no configuration was recovered, connects to the members that the user has listed.
     */
    public void connect(Configuration recovered) {
        transport.hint(settings.others());
        settings.others().forEach(member -> known.put(member.id(), member));
        if (recovered.clusterId().equals(ClusterId.NONE)) {
            transport.reconfigure(cluster, settings.members(), List.of());
        } else {
            reconfigured(recovered);
        }
    }

    /**
     * Connects to the members of a new configuration. Former members stay known: they may ask for votes and must be
     * told that they were removed, and one of them may lead by a configuration that this node does not have yet.
     */
    public void reconfigured(Configuration next) {
        belongTo(next.clusterId());
        configuration = next;
        configured.complete(null);
        List<Endpoint> endpoints = next.endpoints();
        endpoints.forEach(member -> known.remove(member.id()));
        transport.reconfigure(cluster, endpoints, List.copyOf(known.values()));
        endpoints.stream()
                .filter(member -> !member.id().equals(settings.self()))
                .forEach(member -> known.put(member.id(), member));
        known.keySet().stream()
                .limit(Math.max(0, known.size() - MAX_FORMER_MEMBERS))
                .toList()
                .forEach(known::remove);
    }

    /** Makes it possible to send to servers that are not in the current configuration, as to former members. */
    public void discovered(List<Endpoint> servers) {
        servers.forEach(server -> known.put(server.id(), server));
        reconfigured(configuration);
    }

    /** Whether the server is in the current configuration. From any thread. */
    public boolean isMember(NodeId id) {
        return configuration.concerns(id);
    }

    /** Whether the server is in the current configuration with this storage identity, as far as that is known. */
    public boolean isMember(NodeId id, Incarnation incarnation) {
        return configuration.isOf(id, incarnation);
    }

    /**
     * Whether a message comes from a member. The id alone does not show that: a restored node lists its members before
     * it has a cluster, and servers of the former cluster may still run under the same ids.
     */
    public boolean isFromMember(NodeId from, Envelope envelope) {
        ClusterId theirs = envelope.cluster();
        return isMember(from) && (theirs.equals(cluster) || theirs.equals(ClusterId.NONE));
    }

    /** Whether a message comes from this node's group, but does not name its cluster. */
    public boolean isOfOtherClusterOrNone(Envelope envelope) {
        return !envelope.cluster().equals(cluster) && envelope.group().equals(settings.group());
    }

    /** Whether a message comes from this node's group, and not from {@linkplain #isForeign another cluster}. */
    public boolean isOurs(Envelope envelope) {
        return envelope.group().equals(settings.group()) && !isForeign(envelope.cluster());
    }

    /** Whether a sender belongs to another cluster than this node. */
    public boolean isForeign(ClusterId theirs) {
        return Lineage.areDifferent(cluster, theirs);
    }
}
