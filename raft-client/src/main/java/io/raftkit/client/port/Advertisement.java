package io.raftkit.client.port;

import io.raftkit.RaftNode;
import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeStatus;
import io.raftkit.transport.netty.HostPort;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells the node the address of its port, and collects those of the members. Not thread-safe. */
public final class Advertisement {
    private final RaftNode node;
    private final HostPort own;
    private String advertised = "";

    /** {@code own} may have a wildcard as its host. */
    Advertisement(RaftNode node, HostPort own) {
        this.node = node;
        this.own = own;
    }

    /** The address for clients; empty if it has a wildcard, and no host is known to replace that. */
    public static Optional<HostPort> address(HostPort own, Optional<String> ofMember) {
        if (own.isReachable()) {
            return Optional.of(own);
        }
        try {
            return ofMember.map(member -> new HostPort(HostPort.parse(member).host(), own.port()))
                    .filter(HostPort::isReachable);
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // the transport has addresses of another kind
        }
    }

    /** The members' current client ports; null if this node is stopped or not a member, because its view is stale. */
    @Nullable
    MemberPorts refresh(NodeStatus status) {
        List<Endpoint> members = status.configuration().endpoints();
        Optional<String> ofMember = members.stream()
                .filter(each -> each.id().equals(node.id()))
                .map(Endpoint::address)
                .findFirst();
        address(own, ofMember)
                .map(HostPort::toString)
                .filter(address -> !address.equals(advertised))
                .ifPresent(address -> {
                    advertised = address;
                    node.advertiseClientPort(address);
                });
        NodeHealth health = node.health();
        if (ofMember.isEmpty() || !health.isLive() || health.cause() == NodeHealth.Cause.REMOVED) {
            return null;
        }
        return new MemberPorts(
                status.configurationIndex(), members.stream().map(Endpoint::id).toList(), node.clientPorts());
    }
}
