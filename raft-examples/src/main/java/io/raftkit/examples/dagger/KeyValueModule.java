package io.raftkit.examples.dagger;

import dagger.Module;
import dagger.Provides;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.spi.StateMachine;

/** Provides the state machine, and the network that only {@code MemoryTransportModule} uses. */
@Module
public final class KeyValueModule {
    private static final MemoryNetwork NETWORK = new MemoryNetwork();

    private KeyValueModule() {}

    @Provides
    static StateMachine stateMachine() {
        return new KeyValueStore();
    }

    @Provides
    static MemoryNetwork network() {
        return NETWORK;
    }
}
