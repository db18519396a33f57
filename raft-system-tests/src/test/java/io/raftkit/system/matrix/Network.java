package io.raftkit.system.matrix;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkit.NodeOptions;
import io.raftkit.RaftModule;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemoryTransportModule;
import io.raftkit.spi.Transport;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.NettyTransportModule;
import jakarta.inject.Singleton;
import java.time.Duration;

/** The dimension of transports. */
enum Network {
    MEMORY_NETWORK {
        @Override
        Transport create(Host host) {
            return host.network.transport(host.endpoint.id());
        }

        @Override
        Transport inject(Host host, NodeOptions options) {
            return DaggerNetwork_InMemory.factory()
                    .create(options, host.network)
                    .transport();
        }
    },
    NETTY {
        @Override
        Transport create(Host host) {
            return NettyTransport.create(QUICK_RECONNECT);
        }

        @Override
        Transport inject(Host host, NodeOptions options) {
            return DaggerNetwork_OverTcp.factory().create(QUICK_RECONNECT).transport();
        }
    };

    private static final NettyOptions QUICK_RECONNECT =
            NettyOptions.builder().maxReconnectDelay(Duration.ofMillis(200)).build();

    abstract Transport create(Host host);

    /** Gets the transport from its Dagger module. */
    abstract Transport inject(Host host, NodeOptions options);

    @Singleton
    @Component(modules = {RaftModule.class, MemoryTransportModule.class})
    interface InMemory {
        Transport transport();

        @Component.Factory
        interface Factory {
            InMemory create(@BindsInstance NodeOptions options, @BindsInstance MemoryNetwork network);
        }
    }

    @Component(modules = NettyTransportModule.class)
    interface OverTcp {
        Transport transport();

        @Component.Factory
        interface Factory {
            OverTcp create(@BindsInstance NettyOptions options);
        }
    }
}
