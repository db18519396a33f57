package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.simulation.run.RunPlan;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BasicFaultsTest {
    /** Regression test: each of these seeds has revealed a bug with basic faults on fixed members. */
    @ParameterizedTest
    @ValueSource(longs = {57, 1165, 1201, 1322, 1668, 2012, 2397, 2843, 3719, 10611, 32261, 500053})
    void bugsFoundByTheseSeedsStayFixed(long seed) {
        Simulation asItWas = Simulation.of(seed).plan(RunPlan::withBasicFaults);
        assertThat(asItWas.run().acknowledged()).isPositive();
    }
}
