package io.raftkit.storage.mapdb;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.DurableLogStoreContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The contract of log stores, with small segments. */
@Tag("full")
@Tag("stores")
class MapDbLogStoreContractTest extends DurableLogStoreContract {
    @Override
    protected LogStore open(Path directory) {
        MapDbOptions options =
                MapDbOptions.defaults().withSegmentBytes(Harness.SEGMENT_BYTES).withVolumes(new PathVolumes(directory));
        return MapDbLogStore.open(directory, options);
    }

    @Override
    protected boolean waitsForSpace() {
        return true;
    }
}
