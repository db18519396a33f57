package io.raftkit.examples.filelog;

import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.DurableLogStoreContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** {@link SimpleLog} passes the contract of log stores that keep files. */
@Tag("full")
@Tag("runbooks")
class SimpleLogTest extends DurableLogStoreContract {
    @Override
    protected LogStore open(Path directory) {
        return new BlockingLogStore(new SimpleLog(directory));
    }
}
