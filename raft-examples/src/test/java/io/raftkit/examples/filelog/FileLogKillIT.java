package io.raftkit.examples.filelog;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.LogStoreKillContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Acknowledged writes survive when the process of a {@link FileLog} is killed. */
@Tag("soak")
class FileLogKillIT extends LogStoreKillContract {
    @Override
    protected LogStore open(Path directory) {
        return FileLog.open(directory);
    }
}
