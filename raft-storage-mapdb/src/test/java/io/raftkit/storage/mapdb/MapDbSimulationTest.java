package io.raftkit.storage.mapdb;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.simulation.Simulation;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates clusters on this store, with small segments, on disks that crash with their nodes. To run other seeds:
 * {@code -Draftkit.from=1000 -Draftkit.seeds=100}.
 */
@Tag("full")
class MapDbSimulationTest {
    /** Opens a log with small segments. */
    static LogStore open(Path directory) {
        return MapDbLogStore.open(
                directory,
                MapDbOptions.defaults()
                        .withSegmentBytes(Harness.SEGMENT_BYTES)
                        .withVolumes(new PathVolumes(directory)));
    }

    /** The log skips what the state contains when it opens. */
    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void clustersWithTheirStateOnDiskKeepAllProperties() {
        Seeds.run(3, seed -> Simulation.of(seed).log(MapDbSimulationTest::open).durableStateMachine(LastCommand::new));
    }

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void simulatedClustersKeepAllProperties() {
        Seeds.run(6, seed -> Simulation.of(seed).log(MapDbSimulationTest::open));
    }
}
