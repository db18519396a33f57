package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.simulation.Simulation;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates clusters on this store, with small segments, on disks that crash with their nodes. To run other seeds:
 * {@code -Draftkit.from=1000 -Draftkit.seeds=100}.
 */
@Tag("full")
@Tag("stores")
class MapDbSimulationTest {
    /** Opens a log with small segments. */
    static LogStore open(Path directory) {
        return openCounting(directory, new AtomicInteger());
    }

    private static LogStore openCounting(Path directory, AtomicInteger reused) {
        return MapDbLogStore.open(
                directory,
                MapDbOptions.defaults().withSegmentBytes(1024).withVolumes(new PathVolumes(directory, reused)));
    }

    /** The first seeds hardly compact their logs; these two do so often, between crashes. */
    @Test
    void clustersOnReusedSegmentsKeepAllProperties() {
        AtomicInteger reused = new AtomicInteger();
        for (long seed : new long[] {7, 9}) {
            Simulation simulation = Simulation.of(seed).log(directory -> openCounting(directory, reused));
            assertThat(simulation.run().crashes()).isPositive();
        }
        assertThat(reused).hasValueGreaterThan(20);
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
