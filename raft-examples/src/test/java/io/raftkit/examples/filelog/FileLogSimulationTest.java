package io.raftkit.examples.filelog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.simulation.Simulation;
import io.raftkit.testkit.simulation.SimulationReport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated clusters with {@link FileLog}, whose nodes and disks crash. */
@Tag("full")
class FileLogSimulationTest {
    private static final int SEEDS = 10;

    @Test
    void safetyPropertiesHoldWithTheExampleStore() {
        long crashes = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationReport report = Simulation.of(seed).log(FileLog::open).run();
            assertThat(report.acknowledged()).as("seed %d", seed).isPositive();
            crashes += report.crashes();
        }
        assertThat(crashes).as("crashes in all").isPositive();
    }
}
