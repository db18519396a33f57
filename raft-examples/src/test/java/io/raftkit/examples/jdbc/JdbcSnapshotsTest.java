package io.raftkit.examples.jdbc;

import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.SnapshotStoreContract;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** {@link JdbcSnapshots} passes the contract of snapshot stores, on SQLite. */
@Tag("full")
class JdbcSnapshotsTest extends SnapshotStoreContract {
    private final BreakableSqlite database;

    JdbcSnapshotsTest(@TempDir Path directory) {
        database = new BreakableSqlite(directory);
    }

    @Override
    protected SnapshotStore open() {
        return new JdbcSnapshots(database);
    }

    @Override
    protected boolean breakStoreConnection() throws SQLException {
        database.breakConnections();
        return true;
    }
}
