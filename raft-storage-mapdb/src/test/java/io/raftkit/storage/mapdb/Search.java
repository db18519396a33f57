package io.raftkit.storage.mapdb;

import io.raftkit.fixtures.FreshSeeds;
import io.raftkit.testkit.simulation.Simulation;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@linkplain FreshSeeds Fresh seeds} of clusters on the stores of this module. */
@Timeout(value = 365, unit = TimeUnit.DAYS) // the search has its own limit
class Search {
    @Test
    void mapDbLog() throws InterruptedException {
        FreshSeeds.search("mapDbLog", 6, seed -> {
            Simulation nodes = Simulation.of(seed).log(MapDbSimulationTest::open);
            var _ = (seed % 3 == 0 ? nodes.durableStateMachine(LastCommand::new) : nodes).run();
        });
    }

    @Test
    void mapDbState() throws InterruptedException {
        FreshSeeds.search(
                "mapDbState", 4, seed -> MapDbStateSimulationTest.prepare(seed).run());
    }

    @Test
    void mapDbHosts() throws InterruptedException {
        FreshSeeds.search("mapDbHosts", 6, MapDbHostSimulationTest::run);
    }
}
