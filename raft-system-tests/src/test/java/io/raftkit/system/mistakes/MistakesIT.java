package io.raftkit.system.mistakes;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkit.server.setup.ServerDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Runs one {@link Scenario} or {@link JobScenario} for each procedure, several at a time: each mostly waits.
 *
 * <p>{@code -Draftkit.from=S} sets the first seed, and {@code -Draftkit.mistakes=N} their number. {@code
 * -Draftkit.seed=S} runs one, with the log of its servers. The steps of each seed are left in {@code target/mistakes}.
 */
@Tag("full")
@Tag("runbooks")
@Tag("serial") // fills both cores
class MistakesIT {
    /** Runs a seed, and returns its journal. */
    @FunctionalInterface
    private interface Seeded {
        String run(long seed, Path directory) throws Exception;
    }

    private static final int AT_A_TIME = Integer.getInteger("raftkit.atATime", 8);

    /** Five hosts keep a processor much busier than three nodes do. */
    private static final int FLEETS_AT_A_TIME = Integer.getInteger("raftkit.atATime", 2);

    private final Logger log = (Logger) LoggerFactory.getLogger("io.raftkit");
    private final @Nullable Level level = log.getLevel();
    private final ScheduledThreadPoolExecutor workers = new ScheduledThreadPoolExecutor(AT_A_TIME);

    @TempDir
    Path root;

    @AfterEach
    void end() {
        workers.shutdownNow();
        log.setLevel(level);
    }

    @TestFactory
    List<DynamicTest> everyAcknowledgedWriteIsReadBackOrTheProblemIsNamed() {
        return seeds("", List.of(Procedure.values()), Scenario::run);
    }

    @TestFactory
    List<DynamicTest> jobsOnHostsKeepEveryAcknowledgedWriteOrNameTheProblem() {
        workers.setCorePoolSize(FLEETS_AT_A_TIME);
        return seeds("job-", List.of(JobProcedure.values()), JobScenario::run);
    }

    private List<DynamicTest> seeds(String prefix, List<?> procedures, Seeded scenario) {
        LongFunction<DynamicTest> test = seed -> begin(
                "seed " + seed + ", " + procedures.get(Math.floorMod(seed, procedures.size())),
                () -> run(prefix + seed, seed, scenario));
        Long only = Long.getLong("raftkit.seed");
        if (only != null) {
            return List.of(test.apply(only));
        }
        log.setLevel(Level.OFF);
        long from = Long.getLong("raftkit.from", 0);
        return LongStream.range(from, from + Long.getLong("raftkit.mistakes", procedures.size()))
                .mapToObj(test)
                .toList();
    }

    private DynamicTest begin(String name, Callable<Path> work) {
        Future<?> scenario = workers.submit(work);
        return DynamicTest.dynamicTest(name, () -> {
            try {
                scenario.get();
            } catch (ExecutionException e) {
                throw e.getCause();
            }
        });
    }

    private Path run(String name, long seed, Seeded scenario) throws Exception {
        Path journal = Files.createDirectories(Path.of("target", "mistakes")).resolve(name + ".txt");
        Path directory = root.resolve(name);
        try {
            return Files.writeString(journal, scenario.run(seed, directory) + "\n");
        } catch (AssertionError e) {
            Files.writeString(journal, "FAILED: " + e.getMessage() + "\n");
            throw e;
        } finally {
            ServerDirectory.delete(directory);
        }
    }
}
