package io.raftkit.system.planted;

import io.raftkit.system.seeds.SparesSimulation;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The simulation of spares finds each bug of {@link PlantedBugs#SPARES}. {@link PlantedBugs} has the options. */
@Tag("planted") // runs in a JVM of its own
@Tag("soak")
class PlantedSpareBugsTest {
    private final PlantedBugs bugs = new PlantedBugs(PlantedBugs.SPARES, SparesSimulation.class, 4, 100);

    @TestFactory
    @Execution(ExecutionMode.CONCURRENT)
    Stream<DynamicTest> everyPlantedBugIsFound() {
        return bugs.areFound();
    }

    @Test
    void nothingIsFoundWhereNoBugIsPlanted() {
        bugs.nothingIsFoundWithoutThem(1);
    }
}
