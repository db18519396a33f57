package io.raftkit.system.matrix;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkit.examples.jdbc.Sqlite;
import io.raftkit.memory.MemoryLogModule;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.storage.mapdb.DataDirectory;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import io.raftkit.storage.mapdb.MapDbStorageModule;
import java.nio.file.Path;

/** The dimension of log stores. */
enum Log {
    MAPDB_LOG(true) {
        @Override
        LogStore create(Host host) {
            return MapDbLogStore.open(host.directory("log"), SMALL_SEGMENTS);
        }

        @Override
        SharedLog shared(Host host) {
            return MapDbSharedLog.open(host.directory("log"), SMALL_SEGMENTS);
        }

        @Override
        LogStore inject(Host host) {
            return DaggerLog_OnMapDb.factory()
                    .create(host.directory("log"), SMALL_SEGMENTS)
                    .log();
        }
    },
    JDBC_LOG(true) {
        @Override
        LogStore create(Host host) {
            return Sqlite.log(host.directory("own-log"));
        }

        @Override
        SharedLog shared(Host host) {
            return MAPDB_LOG.shared(host);
        }

        @Override
        boolean isShared() {
            return false;
        }

        @Override
        LogStore inject(Host host) {
            return create(host);
        }
    },

    MEMORY_LOG(false) {
        @Override
        LogStore create(Host host) {
            return host.inMemory(LogStore.class, MemoryLogStore::new);
        }

        @Override
        SharedLog shared(Host host) {
            return host.inMemory(SharedLog.class, MemorySharedLog::new);
        }

        @Override
        LogStore inject(Host host) {
            return host.inMemory(LogStore.class, DaggerLog_InMemory.create()::log);
        }
    };

    /** Compaction deletes whole segments, and only then are the entries really gone. */
    private static final MapDbOptions SMALL_SEGMENTS = MapDbOptions.defaults().withSegmentBytes(1 << 10);

    final boolean isDurable;

    Log(boolean isDurable) {
        this.isDurable = isDurable;
    }

    abstract LogStore create(Host host);

    /** The log for a {@link io.raftkit.RaftHost}, of the same kind if there is one. */
    abstract SharedLog shared(Host host);

    /** Whether a group uses {@link #shared}; otherwise it has a log of its own beside that one. */
    boolean isShared() {
        return true;
    }

    /** Gets the store from its Dagger module, if it has one. */
    abstract LogStore inject(Host host);

    @Component(modules = MapDbStorageModule.class)
    interface OnMapDb {
        LogStore log();

        @Component.Factory
        interface Factory {
            OnMapDb create(@BindsInstance @DataDirectory Path directory, @BindsInstance MapDbOptions options);
        }
    }

    @Component(modules = MemoryLogModule.class)
    interface InMemory {
        LogStore log();
    }
}
