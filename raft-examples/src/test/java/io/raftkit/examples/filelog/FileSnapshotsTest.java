package io.raftkit.examples.filelog;

import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.DirectorySnapshotStoreContract;
import java.nio.file.Path;

/** {@link FileSnapshots} passes the contract of snapshot stores that keep files. */
class FileSnapshotsTest extends DirectorySnapshotStoreContract {
    @Override
    protected SnapshotStore open(Path directory) {
        return new FileSnapshots(directory);
    }

    @Override
    protected int places() {
        return 25;
    }
}
