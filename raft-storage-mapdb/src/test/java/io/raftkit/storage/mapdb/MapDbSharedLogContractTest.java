package io.raftkit.storage.mapdb;

import io.raftkit.spi.SharedLog;
import io.raftkit.testkit.contract.DurableSharedLogContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The contract of shared logs, with small segments. */
@Tag("full")
@Tag("stores")
class MapDbSharedLogContractTest extends DurableSharedLogContract {
    @Override
    protected SharedLog openShared(Path directory) {
        MapDbOptions options =
                MapDbOptions.defaults().withSegmentBytes(Harness.SEGMENT_BYTES).withVolumes(new PathVolumes(directory));
        return MapDbSharedLog.open(directory, options);
    }

    /** Three segments, and the files that identify the log. */
    @Override
    protected long spareBytes() {
        return 3 * Harness.SEGMENT_BYTES + 1024;
    }

    @Override
    protected boolean waitsForSpace() {
        return true;
    }
}
