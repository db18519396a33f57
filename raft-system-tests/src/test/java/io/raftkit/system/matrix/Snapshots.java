package io.raftkit.system.matrix;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkit.examples.jdbc.Sqlite;
import io.raftkit.memory.MemorySnapshotModule;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.snapshot.FileSnapshotModule;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotDirectory;
import io.raftkit.spi.SnapshotStore;
import java.nio.file.Path;
import java.util.Optional;

/** The dimension of snapshot stores. */
enum Snapshots {
    FILE_SNAPSHOTS(true) {
        @Override
        Optional<SnapshotStore> create(Host host) {
            return Optional.of(FileSnapshotStore.open(host.directory(DIRECTORY)));
        }

        @Override
        Optional<SnapshotStore> inject(Host host) {
            return Optional.of(DaggerSnapshots_InFiles.factory()
                    .create(host.directory(DIRECTORY))
                    .snapshots());
        }
    },
    JDBC_SNAPSHOTS(true) {
        @Override
        Optional<SnapshotStore> create(Host host) {
            return Optional.of(Sqlite.snapshots(host.directory(DIRECTORY)));
        }

        @Override
        Optional<SnapshotStore> inject(Host host) {
            return create(host);
        }
    },

    MEMORY_SNAPSHOTS(false) {
        @Override
        Optional<SnapshotStore> create(Host host) {
            return Optional.of(host.inMemory(SnapshotStore.class, MemorySnapshotStore::new));
        }

        @Override
        Optional<SnapshotStore> inject(Host host) {
            return Optional.of(host.inMemory(SnapshotStore.class, DaggerSnapshots_InMemory.create()::snapshots));
        }
    },
    NO_SNAPSHOTS(false) {
        @Override
        Optional<SnapshotStore> create(Host host) {
            return Optional.empty();
        }

        @Override
        Optional<SnapshotStore> inject(Host host) {
            return Optional.empty();
        }
    };

    /** The directory of a durable store. */
    static final String DIRECTORY = "snapshots";

    final boolean isDurable;

    Snapshots(boolean isDurable) {
        this.isDurable = isDurable;
    }

    abstract Optional<SnapshotStore> create(Host host);

    /** Gets the store from its Dagger module, if it has one. */
    abstract Optional<SnapshotStore> inject(Host host);

    @Component(modules = FileSnapshotModule.class)
    interface InFiles {
        SnapshotStore snapshots();

        @Component.Factory
        interface Factory {
            InFiles create(@BindsInstance @SnapshotDirectory Path directory);
        }
    }

    @Component(modules = MemorySnapshotModule.class)
    interface InMemory {
        SnapshotStore snapshots();
    }
}
