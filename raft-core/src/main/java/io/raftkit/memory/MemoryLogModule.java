package io.raftkit.memory;

import dagger.Module;
import dagger.Provides;
import io.raftkit.spi.LogStore;

/** Provides a new, empty {@link MemoryLogStore} to a node that is built with Dagger. */
@Module
public final class MemoryLogModule {
    private MemoryLogModule() {}

    @Provides
    static LogStore log() {
        return new MemoryLogStore();
    }
}
