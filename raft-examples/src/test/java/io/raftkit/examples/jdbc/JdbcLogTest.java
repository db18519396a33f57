package io.raftkit.examples.jdbc;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.LogStoreContract;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** {@link JdbcLog} passes the contract of log stores, on SQLite. */
@Tag("full")
class JdbcLogTest extends LogStoreContract {
    @TempDir
    private Path parent;

    @Override
    protected LogStore open(Path directory) {
        return Sqlite.log(directory);
    }

    @Override
    protected Path newDirectory() {
        return parent.resolve(UUID.randomUUID().toString());
    }
}
