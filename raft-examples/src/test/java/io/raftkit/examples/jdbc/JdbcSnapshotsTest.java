package io.raftkit.examples.jdbc;

import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.SnapshotStoreContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** {@link JdbcSnapshots} passes the contract of snapshot stores, on SQLite. */
@Tag("full")
class JdbcSnapshotsTest extends SnapshotStoreContract {
    @TempDir
    private Path directory;

    @Override
    protected SnapshotStore open() {
        return Sqlite.snapshots(directory);
    }

    @Override
    protected boolean resumes() {
        return false;
    }
}
