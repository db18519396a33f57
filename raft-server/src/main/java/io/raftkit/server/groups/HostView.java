package io.raftkit.server.groups;

import io.raftkit.HostListener;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.CodedResponses;
import io.raftkit.server.setup.Addresses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a server knows about its host and the other hosts. Thread-safe. */
public final class HostView implements HostListener {
    /**
     * How long a {@link Census} (the status of all replicas) is cached, so that frequent probes do not each scan all
     * groups.
     */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RaftHost host;
    private final List<Endpoint> listed;
    private final LongSupplier nanoTime;
    private volatile @Nullable Census latest;

    /** @param listed the other hosts in the settings of the server */
    public HostView(RaftHost host, List<Endpoint> listed, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.host = host;
        this.listed = listed;
    }

    RaftHost host() {
        return host;
    }

    long now() {
        return nanoTime.getAsLong();
    }

    Census census() {
        Census census = latest;
        long now = now();
        if (census == null || now - census.takenAt >= MAX_AGE_NANOS) {
            census = new Census(host, now);
            latest = census;
        }
        return census;
    }

    @Override
    public void started(GroupId group, RaftNode node) {
        changed();
    }

    @Override
    public void closed(GroupId group, RaftNode node) {
        changed();
    }

    /** Invalidates the cached {@link Census}, the status of all replicas. */
    public void changed() {
        latest = null;
    }

    /** The other hosts: those in the settings, and those that share a group with this one. */
    Map<NodeId, Endpoint> others() {
        Map<NodeId, Endpoint> others = new TreeMap<>();
        census().neighbours.forEach((id, neighbour) -> others.put(id, neighbour.endpoint()));
        listed.forEach(endpoint -> others.put(endpoint.id(), endpoint));
        return others;
    }

    /**
     * The host that a request names by its id, or as {@code id=host:port}.
     *
     * @throws IllegalArgumentException if it is malformed, or its address is not known
     */
    Endpoint resolve(String text) {
        if (text.contains("=")) {
            Endpoint endpoint = Endpoint.parse(text);
            var _ = Addresses.parse(endpoint.address()); // throws if the address is malformed
            return endpoint;
        }
        NodeId id = NodeId.of(text);
        return Stream.concat(Stream.of(host.endpoint()), listed.stream())
                .filter(endpoint -> endpoint.id().equals(id))
                .findFirst()
                .or(() -> Optional.ofNullable(others().get(id)))
                .orElseThrow(() -> new IllegalArgumentException(
                        "host " + host.id() + " does not know the address of " + id + ": write " + id + "=host:port"));
    }

    boolean has(GroupId group) {
        return host.isStored(group);
    }

    /** The response to a request for a group that is absent or not running. */
    HttpResponse absent(GroupId group) {
        return CodedResponses.of(HostOperations.absent(host, group));
    }
}
