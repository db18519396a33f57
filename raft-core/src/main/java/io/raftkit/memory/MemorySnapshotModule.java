package io.raftkit.memory;

import dagger.Module;
import dagger.Provides;
import io.raftkit.spi.SnapshotStore;

/** Provides a new, empty {@link MemorySnapshotStore} to a node that is built with Dagger. */
@Module
public final class MemorySnapshotModule {
    private MemorySnapshotModule() {}

    @Provides
    static SnapshotStore snapshots() {
        return new MemorySnapshotStore();
    }
}
