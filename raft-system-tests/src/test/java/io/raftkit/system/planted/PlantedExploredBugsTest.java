package io.raftkit.system.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The explorer finds each bug of {@link PlantedBugs#EXPLORED}. {@link PlantedBugs} has the options. */
@Tag("planted")
@Tag("explored") // runs in a JVM of its own
@Tag("full")
class PlantedExploredBugsTest {
    /** Together about ten minutes of one core. */
    private static final int EXPLORATIONS = 10;

    private final PlantedBugs bugs = new PlantedBugs(PlantedBugs.EXPLORED, ExplorerSeedRunner.class, 20, EXPLORATIONS);

    @TestFactory
    Stream<DynamicTest> everyPlantedBugIsFound() {
        return bugs.areFound();
    }
}
