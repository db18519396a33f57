package io.raftkit.examples.jdbc;

import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.LogStoreContract;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** {@link JdbcLog} passes the contract of log stores, on SQLite. */
@Tag("full")
@Tag("runbooks")
class JdbcLogTest extends LogStoreContract {
    private final Map<Path, BreakableSqlite> databases = new HashMap<>();

    @TempDir
    private Path parent;

    @Override
    protected LogStore open(Path directory) {
        return new BlockingLogStore(new JdbcLog(databaseIn(directory)));
    }

    @Override
    protected Path newDirectory() {
        return parent.resolve(UUID.randomUUID().toString());
    }

    @Override
    protected boolean breakStoreConnection(Path directory) throws SQLException {
        databaseIn(directory).breakConnections();
        return true;
    }

    private BreakableSqlite databaseIn(Path directory) {
        return databases.computeIfAbsent(directory, BreakableSqlite::new);
    }
}
