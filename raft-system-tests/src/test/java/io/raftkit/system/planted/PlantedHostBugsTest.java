package io.raftkit.system.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The simulation of hosts finds each bug of {@link PlantedBugs#HOSTS}. {@link PlantedBugs} has the options. */
@Tag("planted") // runs in a JVM of its own
@Tag("full")
class PlantedHostBugsTest {
    private final PlantedBugs bugs = new PlantedBugs(PlantedBugs.HOSTS, HostSeedRunner.class, 8, 200);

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
