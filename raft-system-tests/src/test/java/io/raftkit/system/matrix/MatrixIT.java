package io.raftkit.system.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Life} of many cells, several at a time, because each mostly waits for elections.
 *
 * <p>{@code -Draftkit.cells=TYPED,IN_ROCKSDB} runs all cells that have these constants instead, with the log of the
 * nodes. A failure begins with the constants of its cell.
 */
@Tag("full")
@Tag("runbooks")
@Tag("serial") // fills both cores
class MatrixIT {
    private static final int AT_A_TIME = 12;
    private static final String WANTED = System.getProperty("raftkit.cells", "");

    private final Logger log = (Logger) LoggerFactory.getLogger("io.raftkit");
    private final @Nullable Level level = log.getLevel();
    private final ExecutorService workers = Executors.newFixedThreadPool(AT_A_TIME);

    /** Each worker uses the same ports for all its cells, because they are held until the JVM exits. */
    private static final ThreadLocal<List<Endpoint>> ENDPOINTS =
            ThreadLocal.withInitial(() -> IntStream.rangeClosed(1, Life.HOSTS)
                    .mapToObj(number -> LoopbackPorts.endpoint(NodeId.of("n" + number)))
                    .toList());

    @TempDir
    Path root;

    @AfterEach
    void end() {
        workers.shutdownNow();
        log.setLevel(level);
    }

    @TestFactory
    List<DynamicTest> everyPairKeepsItsData() {
        return run(WANTED.isEmpty() ? Selection.pairwise() : wanted());
    }

    @TestFactory
    @Tag("soak")
    List<DynamicTest> everyCombinationKeepsItsData() {
        return WANTED.isEmpty() ? run(Selection.full()) : List.of();
    }

    private static List<Cell> wanted() {
        List<String> names = List.of(WANTED.split(",", -1));
        List<Cell> cells = Cell.all().stream()
                .filter(cell -> cell.values().stream().map(Enum::name).toList().containsAll(names))
                .toList();
        assertThat(cells).as("cells with the constants %s", names).isNotEmpty();
        return cells;
    }

    private List<DynamicTest> run(List<Cell> cells) {
        if (WANTED.isEmpty()) {
            log.setLevel(Level.OFF);
        }
        List<DynamicTest> tests = new ArrayList<>();
        for (Cell cell : cells) {
            Path directory = root.resolve(String.valueOf(tests.size()));
            Future<?> life = workers.submit(() -> live(cell, directory));
            tests.add(DynamicTest.dynamicTest(cell.toString(), () -> {
                try {
                    life.get();
                } catch (ExecutionException e) {
                    throw e.getCause();
                }
            }));
        }
        return tests;
    }

    private static void live(Cell cell, Path directory) {
        try (Life life = new Life(cell, directory, ENDPOINTS.get())) {
            life.run();
        }
    }
}
