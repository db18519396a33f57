package io.raftkit.system.planted;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.simulation.Simulation;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The simulation finds each bug of {@link PlantedBugs#CORE}. {@link PlantedBugs} has the options. */
@Tag("planted") // runs in a JVM of its own
@Tag("full")
class PlantedBugsTest {
    private static final long FIRST_SEEDS = 10;

    private final PlantedBugs bugs = new PlantedBugs(PlantedBugs.CORE, SeedRunner.class, 42);

    @TestFactory
    @Execution(ExecutionMode.CONCURRENT)
    Stream<DynamicTest> everyPlantedBugIsFound() {
        return bugs.areFound();
    }

    /** {@code SimulationTest} runs more seeds on the regular classes. */
    @Test
    void nothingIsFoundWhereNoBugIsPlanted() {
        bugs.nothingIsFoundWithoutThem(FIRST_SEEDS);
    }

    @Test
    void thePatchedClassLoaderHasItsOwnClasses() throws ClassNotFoundException {
        byte[] changed = new byte[0];
        PatchedClassLoader world = new PatchedClassLoader(Map.of("io.raftkit.Broken", changed));

        assertThat(world.loadClass(Simulation.class.getName())).isNotSameAs(Simulation.class);
        assertThat(world.loadClass(LongConsumer.class.getName())).isSameAs(LongConsumer.class);
    }
}
