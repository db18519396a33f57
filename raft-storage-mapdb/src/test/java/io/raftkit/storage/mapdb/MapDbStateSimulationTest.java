package io.raftkit.storage.mapdb;

import io.raftkit.model.Bytes;
import io.raftkit.testkit.simulation.Simulation;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates clusters whose state is in MapDB, on disks that crash with their nodes. To run other seeds: {@code
 * -Draftkit.from=1000 -Draftkit.seeds=100}.
 */
@Tag("full")
@Tag("stores")
class MapDbStateSimulationTest {
    static Bytes anyCommand(RandomGenerator random) {
        return Bytes.utf8("word" + random.nextInt(30) + (random.nextInt(4) == 0 ? "" : " " + random.nextInt()));
    }

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void simulatedClustersKeepAllProperties() {
        Seeds.run(5, MapDbStateSimulationTest::prepare);
    }

    static Simulation prepare(long seed) {
        return Simulation.of(seed)
                .durableStateMachine(directory -> new Words(MapDbState.open(directory, 1 << 18)))
                .commands(MapDbStateSimulationTest::anyCommand)
                .maxCommandBytes(200)
                .queries(Words::anyQuery);
    }
}
