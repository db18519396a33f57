package io.raftkit.examples.filelog;

import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.SnapshotStoreKillContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Committed snapshots survive when the process of {@link FileSnapshots} is killed. */
@Tag("soak")
class FileSnapshotsKillIT extends SnapshotStoreKillContract {

    @Override
    protected SnapshotStore open(Path directory) {
        return new FileSnapshots(directory);
    }
}
