package io.raftkit.testkit.simulation;

import io.raftkit.fixtures.FreshSeeds;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@linkplain FreshSeeds Fresh seeds} of clusters with their state on disk. */
@Timeout(value = 365, unit = TimeUnit.DAYS) // the search has its own limit
class Search {
    @Test
    void stateOnDisk() throws InterruptedException {
        FreshSeeds.search(
                "stateOnDisk",
                4,
                seed -> Simulation.of(seed)
                        .durableStateMachine(StateOnDiskSimulationTest::open)
                        .run());
    }
}
