package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.DurableLogStoreContract;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** The contract of log stores, with segments so small that its workloads reuse them. */
@Tag("full")
@Tag("stores")
class ReusedSegmentsContractTest extends DurableLogStoreContract {
    private static final AtomicInteger REUSED = new AtomicInteger();

    @AfterAll
    static void segmentsWereReused() {
        assertThat(REUSED).hasPositiveValue();
    }

    @Override
    protected LogStore open(Path directory) {
        return MapDbLogStore.open(
                directory,
                MapDbOptions.defaults().withSegmentBytes(1024).withVolumes(new PathVolumes(directory, REUSED)));
    }

    @Override
    protected boolean waitsForSpace() {
        return true;
    }
}
