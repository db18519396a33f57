package io.raftkit.examples.jdbc;

import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.SnapshotStoreKillContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Committed snapshots survive when the process of {@link JdbcSnapshots} is killed. */
@Tag("soak")
class JdbcSnapshotsKillIT extends SnapshotStoreKillContract {
    static {
        System.setProperty("org.sqlite.tmpdir", "target"); // each killed process leaves a copy of the native library
    }

    @Override
    protected SnapshotStore open(Path directory) {
        return Sqlite.snapshots(directory);
    }
}
