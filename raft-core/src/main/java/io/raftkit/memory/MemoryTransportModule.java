package io.raftkit.memory;

import dagger.Module;
import dagger.Provides;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Transport;
import jakarta.inject.Named;

/**
 * Provides the transport of a {@link MemoryNetwork} to the node of {@code RaftModule}. Bind the same network in the
 * components of all members.
 */
@Module
public final class MemoryTransportModule {
    private MemoryTransportModule() {}

    @Provides
    static Transport transport(MemoryNetwork network, @Named("io.raftkit.self") NodeId self) {
        return network.transport(self);
    }
}
