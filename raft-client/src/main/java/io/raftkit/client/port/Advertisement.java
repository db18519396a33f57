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

/**
 * Advertises the address of a node's client port through that node, and collects the client ports of the other members.
 * Not thread-safe.
 */
public final class Advertisement {
    private final RaftNode node;
    private final HostPort own;
    private String advertised = "";

    /** {@code own} may have a wildcard as its host. */
    Advertisement(RaftNode node, HostPort own) {
        this.node = node;
        this.own = own;
    }

    /**
     * The address to advertise to clients. If {@code own} has a wildcard host, the host of the member's Raft address
     * {@code ofMember} replaces it. Empty if that gives no usable address.
     */
    public static Optional<HostPort> address(HostPort own, Optional<String> ofMember) {
        if (own.isReachable()) {
            return Optional.of(own);
        }
        try {
            return ofMember.map(member -> new HostPort(HostPort.parse(member).host(), own.port()))
                    .filter(HostPort::isReachable);
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // the member's Raft address does not have the form host:port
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
