package io.raftkit.examples.jdbc;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.LogStoreKillContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Acknowledged writes survive when the process of a {@link JdbcLog} is killed. */
@Tag("soak")
class JdbcLogKillIT extends LogStoreKillContract {
    static {
        System.setProperty("org.sqlite.tmpdir", "target"); // each killed process leaves a copy of the native library
    }

    @Override
    protected LogStore open(Path directory) {
        return Sqlite.log(directory);
    }
}
