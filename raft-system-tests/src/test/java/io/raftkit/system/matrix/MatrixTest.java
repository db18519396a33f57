package io.raftkit.system.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The choice of cells, and the table in the manual. */
@Tag("full")
class MatrixTest {
    private static final Path PAGE = Path.of("../docs/guides/USING.md");
    private static final String HEADER = "| state | log | snapshots | result |";

    /** The words of the table's conditions. A shipped durable store stands for all durable ones. */
    private static final Map<String, Predicate<Cell>> WORDS = Map.of(
            "any", cell -> true,
            "on the heap", cell -> cell.state() == State.ON_HEAP,
            "on disk, alone", cell -> cell.state().isOnDisk() && cell.sharing() == Sharing.ALONE,
            "on disk, in `StateMachines`", cell -> cell.state().isOnDisk() && cell.sharing() != Sharing.ALONE,
            "`MapDbLogStore`", cell -> cell.log().isDurable,
            "`MemoryLogStore`", cell -> cell.log() == Log.MEMORY_LOG,
            "`FileSnapshotStore`", cell -> cell.snapshots().isDurable,
            "`MemorySnapshotStore`", cell -> cell.snapshots() == Snapshots.MEMORY_SNAPSHOTS,
            "none", cell -> cell.snapshots() == Snapshots.NO_SNAPSHOTS);

    @Test
    void manualHasOneRowForEachCellWithItsOutcome() throws IOException {
        List<List<String>> rows = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.equals(HEADER))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
        Set<List<String>> used = new HashSet<>();
        for (Cell cell : Cell.all()) {
            List<List<String>> matching = rows.stream()
                    .filter(row -> row.subList(0, 3).stream().allMatch(condition -> holds(condition, cell)))
                    .toList();
            assertThat(matching).as("the rows for %s", cell).hasSize(1);
            assertThat(matching.get(0).get(3)).as("%s", cell).startsWith(Outcome.of(cell).inManual);
            used.addAll(matching);
        }
        assertThat(used).containsExactlyInAnyOrderElementsOf(rows);
    }

    private static boolean holds(String condition, Cell cell) {
        return Stream.of(condition.split(" or "))
                .anyMatch(
                        words -> Objects.requireNonNull(WORDS.get(words), words).test(cell));
    }

    @Test
    void cellsHaveAValueOfEachDimension() {
        assertThat(Cell.all().get(0).values()).hasSameSizeAs(Cell.class.getRecordComponents());
    }

    @Test
    void quickTierRunsEachSupportedPairThroughAWholeLife() {
        List<Cell> chosen = Selection.pairwise();

        assertThat(pairsOf(chosen)).isEqualTo(pairsOf(Cell.all()));
        assertThat(pairsOf(supported(chosen))).isEqualTo(pairsOf(supported(Cell.all())));
    }

    @Test
    void fullTierRunsEachStorageInEachPairOfSurroundings() {
        assertThat(surroundingsByStorage(Selection.full())).isEqualTo(surroundingsByStorage(Cell.all()));
    }

    private static List<Cell> supported(List<Cell> cells) {
        return cells.stream()
                .filter(cell -> Outcome.of(cell) != Outcome.REFUSED)
                .toList();
    }

    private static Set<Object> pairsOf(List<Cell> cells) {
        return cells.stream()
                .flatMap(cell -> Selection.pairs(cell.values()).stream())
                .collect(Collectors.toSet());
    }

    private static Map<Object, Set<Object>> surroundingsByStorage(List<Cell> cells) {
        Map<Object, Set<Object>> found = new HashMap<>();
        for (Cell cell : cells) {
            found.computeIfAbsent(cell.storage(), storage -> new HashSet<>())
                    .addAll(Selection.pairs(cell.surroundings()));
        }
        return found;
    }
}
