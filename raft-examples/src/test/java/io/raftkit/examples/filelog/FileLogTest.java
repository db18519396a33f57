package io.raftkit.examples.filelog;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.DurableLogStoreContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** {@link FileLog} passes the contract of durable log stores. */
@Tag("full")
class FileLogTest extends DurableLogStoreContract {
    @Override
    protected LogStore open(Path directory) {
        return FileLog.open(directory);
    }

    @Override
    protected boolean waitsForSpace() {
        return true;
    }
}
