package io.raftkit.system.planted;

import io.raftkit.coordination.CoordinationSimulation;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The simulation of locks finds each bug of {@link PlantedBugs#COORDINATION}. {@link PlantedBugs} has the options. */
@Tag("planted") // runs in a JVM of its own
@Tag("full")
class PlantedCoordinationBugsTest {
    private final PlantedBugs bugs = new PlantedBugs(PlantedBugs.COORDINATION, CoordinationSimulation.class, 14);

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
