package io.raftkit.system.mistakes;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkit.server.setup.ServerDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Runs one {@link Scenario} for each procedure, several at a time, because each mostly waits.
 *
 * <p>{@code -Draftkit.from=S} sets the first seed, and {@code -Draftkit.mistakes=N} their number. {@code
 * -Draftkit.seed=S} runs one, with the log of its servers. The steps of each seed are left in {@code target/mistakes}.
 */
@Tag("full")
class MistakesIT {
    private static final int AT_A_TIME = Integer.getInteger("raftkit.atATime", 8);

    private final Logger log = (Logger) LoggerFactory.getLogger("io.raftkit");
    private final @Nullable Level level = log.getLevel();
    private final ExecutorService workers = Executors.newFixedThreadPool(AT_A_TIME);

    @TempDir
    Path root;

    @AfterEach
    void end() {
        workers.shutdownNow();
        log.setLevel(level);
    }

    @TestFactory
    List<DynamicTest> everyAcknowledgedWriteIsReadBackOrTheProblemIsNamed() {
        Long only = Long.getLong("raftkit.seed");
        if (only != null) {
            return List.of(begin(only));
        }
        log.setLevel(Level.OFF);
        long from = Long.getLong("raftkit.from", 0);
        return LongStream.range(from, from + Long.getLong("raftkit.mistakes", Procedure.values().length))
                .mapToObj(this::begin)
                .toList();
    }

    private DynamicTest begin(long seed) {
        Future<?> scenario = workers.submit(() -> run(seed));
        return DynamicTest.dynamicTest("seed " + seed + ", " + Scenario.firstProcedure(seed), () -> {
            try {
                scenario.get();
            } catch (ExecutionException e) {
                throw e.getCause();
            }
        });
    }

    private Path run(long seed) throws IOException {
        Path journal = Files.createDirectories(Path.of("target", "mistakes")).resolve(seed + ".txt");
        Path directory = root.resolve(String.valueOf(seed));
        try {
            return Files.writeString(journal, Scenario.run(seed, directory) + "\n");
        } catch (AssertionError e) {
            Files.writeString(journal, "FAILED: " + e.getMessage() + "\n");
            throw e;
        } finally {
            ServerDirectory.delete(directory);
        }
    }
}
