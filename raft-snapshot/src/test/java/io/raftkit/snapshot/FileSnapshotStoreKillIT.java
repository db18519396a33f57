package io.raftkit.snapshot;

import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.SnapshotStoreKillContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Committed snapshots survive when the process of a {@link FileSnapshotStore} is killed. */
@Tag("soak")
class FileSnapshotStoreKillIT extends SnapshotStoreKillContract {

    @Override
    protected SnapshotStore open(Path directory) {
        return FileSnapshotStore.open(directory);
    }
}
