package io.raftkit.system.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftkit.model.Bytes;
import io.raftkit.system.changes.Builds.Place;
import io.raftkit.system.changes.Builds.Row;
import io.raftkit.testkit.files.CrashFileSystem;
import io.raftkit.testkit.simulation.host.StateInFile;
import io.raftkit.testkit.upgrade.run.Conditions;
import io.raftkit.testkit.upgrade.run.Journal;
import io.raftkit.testkit.upgrade.run.Scenario;
import io.raftkit.testkit.upgrade.run.UpgradeRun;
import io.raftkit.testkit.upgrade.run.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys each change of an application in each way, and compares the outcomes with {@code outcomes.txt}. {@code
 * -Draftkit.seeds=N} sets the number of runs with faults, and {@code -Draftkit.from=S} the first one.
 */
@Tag("full")
class ChangesTest {
    private static final Path OUTCOMES = Builds.RESOURCES.resolve("outcomes.txt");
    private static final Pattern WORTH = Pattern.compile("\"worth\":(-?\\d+)");
    private static final int COLUMNS = 2 * Scenario.values().length;
    private static final int COMMANDS_PER_STEP = 10;
    private static final char RIGHT = '=';
    private static final char REFUSED = 'r';
    private static final char HARM = 'X';

    /** The manual lists them. */
    private static final Set<Refactoring> UNDECIDABLE = Set.of(Refactoring.REMOVE_USED_FIELD, Refactoring.SWAP_NAMES);

    @AutoClose
    private static Builds builds;

    private final List<String> outcomes = Files.readAllLines(OUTCOMES);

    private record Outcome(char sign, String reason) {}

    ChangesTest() throws IOException {}

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        builds = new Builds(directory);
    }

    @Test
    void onlyUndecidableChangesDoHarm() {
        assertThat(Row.all().stream()
                        .filter(row -> pinned(row).indexOf(HARM) >= 0)
                        .map(Row::refactoring))
                .hasSameElementsAs(UNDECIDABLE);
    }

    /** The column moves on with each row, and by one more after each round. */
    @TestFactory
    Stream<DynamicTest> oneCellOfEachRowHasItsOutcome() {
        List<Row> rows = Row.all();
        return IntStream.range(0, rows.size()).mapToObj(i -> cell(rows.get(i), (5 * i + i / COLUMNS) % COLUMNS));
    }

    @Tag("soak")
    @TestFactory
    Stream<DynamicTest> everyCellHasItsOutcome() {
        return Row.all().stream().flatMap(row -> IntStream.range(0, COLUMNS).mapToObj(column -> cell(row, column)));
    }

    private DynamicTest cell(Row row, int column) {
        return dynamicTest(row + " " + scenario(column) + " " + conditions(column, 0, false), () -> {
            Outcome outcome = play(
                    scenario(column),
                    builds.version(row, false),
                    builds.version(row, true),
                    conditions(column, 0, false));
            assertThat(outcome.sign())
                    .as("%s, column %d: %s", row, column, outcome.reason())
                    .isEqualTo(pinned(row).charAt(column));
        });
    }

    @TestFactory
    Stream<DynamicTest> crashesAndPartitionsDoNoHarm() {
        long from = Long.getLong("raftkit.from", 0);
        return LongStream.range(from, from + Integer.getInteger("raftkit.seeds", 3))
                .mapToObj(seed -> dynamicTest("seed " + seed, () -> playWithFaults(builds, seed)));
    }

    /** A fault may take away the source of a snapshot, so a refusal in any cell of a row allows one here. */
    void playWithFaults(Builds builds, long seed) {
        List<Row> rows = Row.all().stream()
                .filter(row ->
                        !UNDECIDABLE.contains(row.refactoring()) && pinned(row).indexOf(RIGHT) >= 0)
                .toList();
        SplittableRandom random = new SplittableRandom(seed);
        Row row = rows.get(random.nextInt(rows.size()));
        int column = random.nextInt(COLUMNS);
        boolean isOnDisk = row.place() == Place.COMMAND && random.nextInt(3) == 0;
        UnaryOperator<Version> stored = isOnDisk ? onDisk() : version -> version;
        Outcome outcome = play(
                scenario(column),
                stored.apply(builds.version(row, false)),
                stored.apply(builds.version(row, true)),
                conditions(column, seed, true));
        assertThat(pinned(row))
                .as(
                        "%s%s: %s%nReplay with -Draftkit.from=%d -Draftkit.seeds=1",
                        row, isOnDisk ? " on disk" : "", outcome.reason(), seed)
                .contains(String.valueOf(outcome.sign()));
    }

    private static UnaryOperator<Version> onDisk() {
        CrashFileSystem files = CrashFileSystem.create();
        return version -> new Version(
                version.number(),
                node -> new StateInFile(version.machines().apply(node), files.directory(node.replace('/', '-'))),
                version.commands(),
                version.queries());
    }

    private String pinned(Row row) {
        String line = outcomes.stream()
                .filter(each -> each.startsWith(row.toString()))
                .findFirst()
                .orElseThrow(() -> new AssertionError(OUTCOMES + " lacks the row " + row));
        return line.substring(row.toString().length()).replace(" ", "");
    }

    private static Scenario scenario(int column) {
        return List.of(Scenario.values()).get(column / 2);
    }

    private static Conditions conditions(int column, long seed, boolean hasFaults) {
        return new Conditions(seed, COMMANDS_PER_STEP, column % 2 == 1, hasFaults, true, bytes -> bytes);
    }

    private static Outcome play(Scenario scenario, Version before, Version after, Conditions conditions) {
        try {
            UpgradeRun.Ending ending = UpgradeRun.play(scenario, before, after, conditions);
            // If a fault has let a refused version become active, no node is left to answer queries.
            requireRight(ending.journal(), conditions.hasFaults() && ending.refusal() != null);
            return new Outcome(
                    ending.refusal() == null ? RIGHT : REFUSED, Objects.toString(ending.refusal(), "no refusal"));
        } catch (AssertionError e) {
            return new Outcome(HARM, e.toString());
        }
    }

    /** The run has found all replicas equal. This model uses neither their classes nor a codec. */
    private static void requireRight(Journal journal, boolean mayLackAnswers) {
        long sum = 0;
        for (Journal.Effect effect : journal.effects()) {
            sum += Long.parseLong(WORTH.matcher(effect.command().toUtf8())
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1));
            assertThat(number(effect.outputs()))
                    .as("the result of entry %d", effect.index())
                    .isEqualTo(sum);
        }
        assertThat(journal.effects()).hasSizeGreaterThan(2 * COMMANDS_PER_STEP);
        if (!mayLackAnswers || !journal.answers().isEmpty()) {
            assertThat(journal.answers())
                    .map(answer -> number(answer.outputs()))
                    .containsExactly(sum);
        }
    }

    private static long number(List<Bytes> outputs) {
        return Long.parseLong(outputs.get(0).slice(1).toUtf8());
    }
}
