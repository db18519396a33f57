package io.raftkit.server.settings;

import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Suffrage;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.ConflictingSettingsException;
import io.raftkit.server.setup.PeerSecurity;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.spi.Transport;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.NettyTransport;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a server, and how it reaches the other nodes.
 *
 * @param own the application's transport; null if the server uses TCP or runs in memory
 * @param tcp the options of the TCP transport; null for any other transport
 * @param listen the address to bind for other nodes; null to bind the member's address
 */
public record NetworkSpec(
        ServerPlan plan,
        Suffrage joinAs,
        @Nullable Transport own,
        @Nullable NettyOptions tcp,
        @Nullable HostPort listen,
        Duration stopTimeout) {
    static NetworkSpec of(GivenSettings given, ServerPlan plan, PeerSecurity peers) {
        ClusterNode self = plan.self();
        Transport own = given.orNull(Settings.TRANSPORT);
        NettyOptions tcp = null;
        HostPort listen = null;
        if (own == null && !given.get(Settings.IN_MEMORY)) {
            peers.requireAllowed(plan);
            listen = given.orNull(Settings.LISTEN);
            NettyOptions.Builder options = Settings.OF_NETWORK.applied(given, NettyOptions.builder());
            self.httpForOthers().ifPresent(http -> {
                options.clientAddress(http.toString());
                given.discard("clientAddress");
            });
            tcp = ConflictingSettingsException.check(peers.applyTo(options)::build);
        }
        if (listen != null) {
            peers.requireAllowed(self.id(), listen);
        }
        if (self.clients() != null) {
            peers.requireAllowed(self.id(), self.clients());
            // Mark the setting as read, so that it is not reported as having no effect. The client options already
            // contain it.
            var _ = given.find(Settings.ADVERTISE);
        }
        boolean joins = plan.joins() && !given.has(Settings.GROUPS);
        return new NetworkSpec(
                plan,
                joins ? given.get(Settings.JOIN_AS) : Suffrage.LEARNER,
                own,
                tcp,
                listen,
                given.get(Settings.STOP_TIMEOUT));
    }

    /** Creates the transport, without starting it. */
    public Transport transport() {
        if (tcp == null) {
            return own == null ? new MemoryNetwork().transport(plan.self().id()) : own;
        }
        return listen == null ? NettyTransport.create(tcp) : NettyTransport.listenOn(listen.host(), listen.port(), tcp);
    }
}
