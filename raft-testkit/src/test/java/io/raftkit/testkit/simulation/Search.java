package io.raftkit.testkit.simulation;

import io.raftkit.fixtures.FreshSeeds;
import io.raftkit.testkit.script.Explorer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@linkplain FreshSeeds Fresh seeds} of the explorer, and of clusters with their state on disk. */
@Timeout(value = 365, unit = TimeUnit.DAYS) // the search has its own limit
class Search {
    /** About a minute of one core. A longer exploration continues rarer states. */
    private static final long STEPS = Long.getLong("raftkit.steps", 15_000_000);

    @Test
    void cores() throws InterruptedException {
        FreshSeeds.search("cores", 10, seed -> Explorer.explore(seed, STEPS));
    }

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
