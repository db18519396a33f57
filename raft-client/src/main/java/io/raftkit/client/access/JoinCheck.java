package io.raftkit.client.access;

import io.raftkit.error.TransportException;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.Entrance;
import io.raftkit.spi.Transport;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.TlsOptions;
import org.jspecify.annotations.Nullable;

/** Refuses a client port whose clients could get around its tokens by joining the cluster. */
public final class JoinCheck {
    private JoinCheck() {}

    /**
     * Checks a port with tokens. The groups that a host starts later are checked when they start.
     *
     * @param ofPort the port's TLS options; null if it has none
     * @throws TransportException if clients may be able to join, and the application has chosen no admission
     */
    public static void require(NodeId server, Entrance entrance, @Nullable TlsOptions ofPort) {
        String reason = "the tokens at the client port of " + server + " would protect nothing, because a client could"
                + " join as a member. Set admission(Admission.ANNOUNCED) on the builder of the node, or of each group"
                + " of a host; or Admission.ANY if clients cannot connect to the port for nodes. With TLS, you can"
                + " instead give the clients their own authority, with TlsOptions.clientTrust";
        if (!excludesClients(entrance.transport(), server, ofPort) && !entrance.requireAdmission(reason)) {
            throw new TransportException(reason);
        }
    }

    private static boolean excludesClients(Transport transport, NodeId server, @Nullable TlsOptions ofPort) {
        if (transport.getClass().getNestHost() == MemoryNetwork.class) {
            return true; // no other process can connect
        }
        // Another transport is assumed to trust the authorities that the port has for members.
        TlsOptions ofMembers =
                transport instanceof NettyTransport netty ? netty.options().tls() : ofPort;
        return ofPort != null && ofMembers != null && ofPort.trustsMoreThan(ofMembers, server);
    }
}
