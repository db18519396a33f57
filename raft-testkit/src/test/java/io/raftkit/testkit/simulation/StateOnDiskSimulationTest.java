package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.DurableStateMachine;
import io.raftkit.testkit.contract.SavedStateMachine;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates clusters whose state machine keeps its state on disk. To run other seeds: {@code -Draftkit.from=1000
 * -Draftkit.seeds=100}.
 */
@Tag("full")
class StateOnDiskSimulationTest {
    private static final long FROM = Long.getLong("raftkit.from", 0);
    private static final long DEFAULT_SEEDS = 8;
    private static final long SEEDS = Long.getLong("raftkit.seeds", DEFAULT_SEEDS);

    static DurableStateMachine open(Path directory) {
        try {
            return new SavedStateMachine(SystemUnderTest.standard().machines().apply(directory), directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void everyPropertyHoldsInEverySeed() {
        List<SimulationReport> reports = LongStream.range(FROM, FROM + SEEDS)
                .mapToObj(seed -> Simulation.of(seed)
                        .durableStateMachine(StateOnDiskSimulationTest::open)
                        .run())
                .distinct() // a replay runs the same seed each time
                .toList();
        assertThat(reports).isNotEmpty().allMatch(report -> report.acknowledged() > 0);
        if (reports.size() >= DEFAULT_SEEDS) {
            assertThat(reports).as("seeds with crashes").anyMatch(report -> report.crashes() > 5);
            assertThat(reports).as("seeds that install snapshots").anyMatch(report -> report.snapshotsInstalled() > 0);
        }
    }
}
