package io.raftkit.server.setup;

import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.TlsOptions;
import org.jspecify.annotations.Nullable;

/**
 * The protection of connections between nodes, and to the client port.
 *
 * @param tls the certificates, null for none
 * @param plainText whether connections without TLS may leave this machine
 */
public record PeerSecurity(@Nullable TlsOptions tls, boolean plainText) {
    /**
     * Checks that this node may listen at its address, and talk to the other nodes of the plan.
     *
     * @throws BadInputException if connections without TLS would leave this machine, and {@code plainText} is false
     */
    public void requireAllowed(ServerPlan plan) {
        NodeId self = plan.self().id();
        requireAllowed(self, plan.self().address());
        plan.others().forEach(other -> {
            if (isRefused(Addresses.parse(other.address()))) {
                throw inPlainText("talk to node " + other.id() + " at " + other.address(), self);
            }
        });
    }

    /** Checks that this node may listen at an address. */
    public void requireAllowed(NodeId self, HostPort listening) {
        if (isRefused(listening)) {
            throw inPlainText("listen on " + listening, self);
        }
    }

    private boolean isRefused(HostPort address) {
        return tls == null
                && !plainText
                && !Addresses.resolve(address).isUnresolved()
                && !Addresses.isLoopback(address);
    }

    private static BadInputException inPlainText(String action, NodeId self) {
        return BadInputException.of(
                "node {} would {} in plain text: give it {tlsCert}, {tlsKey} and {tlsTrust}, or"
                        + " {plainText} if every host of the network is trusted",
                self,
                action);
    }

    /** Sets this protection in the options of a transport. */
    public NettyOptions.Builder applyTo(NettyOptions.Builder options) {
        return tls != null ? options.tls(tls) : plainText ? options.plainText() : options;
    }
}
