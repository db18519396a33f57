package io.raftkit.system.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Parsing and planting of bugs, and the search for seeds that find them. */
class PlantedBugTest {
    private static final String BUG = """
            # Half of it
            # is gone.
            features SPARES TIMERS
            edit A.java
            - one
            + two
            - three
            edit B.java
            - a
            - b();
            + c();
            + d();
            """;

    @Test
    void aBugHasADescriptionFeaturesAndEdits() {
        PlantedBug bug = PlantedBug.parse("half", BUG);

        assertThat(bug.name()).isEqualTo("half");
        assertThat(bug.what()).isEqualTo("Half of it is gone.");
        assertThat(bug.features()).containsExactly("SPARES", "TIMERS");
        assertThat(bug.edits())
                .containsExactly(
                        new PlantedBug.Edit("A.java", "one", "two"),
                        new PlantedBug.Edit("A.java", "three", ""),
                        new PlantedBug.Edit("B.java", "a\nb();", "c();\nd();"));
    }

    @Test
    void textsAreReplacedRegardlessOfWhiteSpace() {
        Map<String, String> sources = Map.of("A.java", "zero one three", "B.java", "x; a\n\t  b(); y;");

        Map<String, String> planted = PlantedBug.parse("half", BUG).plantIn(file -> sources.getOrDefault(file, ""));

        assertThat(planted).isEqualTo(Map.of("A.java", "zero two ", "B.java", "x; c();\nd(); y;"));
    }

    @Test
    void aTextThatDoesNotOccurOnceIsReportedWithItsFile() {
        PlantedBug bug = PlantedBug.parse("half", BUG);

        assertThatThrownBy(() -> bug.plantIn(file -> "one two"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("half.bug no longer fits", "A.java contains 0 times", "three");
        assertThatThrownBy(() -> bug.plantIn(file -> "one and one"))
                .hasMessageContainingAll("A.java contains 2 times", "one");
    }

    /** The searches run rarely, so this test tells a change of the code that it must update a bug. */
    @Test
    void everyEditFitsItsSource() throws IOException {
        try (Stream<Path> folders = Files.list(PlantedBugs.CORE.getParent())) {
            assertThat(folders).containsExactlyInAnyOrderElementsOf(PlantedBugs.FOLDERS);
        }
        assertThat(PlantedBugs.FOLDERS.stream().map(PlantedBug::in).flatMap(List::stream))
                .isNotEmpty()
                .extracting(PlantedBugTest::misfit)
                .containsOnly("");
    }

    @Test
    @Tag("full")
    @Tag("rigs")
    void everyBugCompiles() {
        assertThat(PlantedBugs.FOLDERS.stream().map(PlantedBug::in).flatMap(List::stream))
                .allSatisfy(bug ->
                        assertThat(Sources.compile(bug.plantIn(Sources::read))).isNotEmpty());
    }

    private static String misfit(PlantedBug bug) {
        try {
            var _ = bug.plantIn(Sources::read);
            return "";
        } catch (IllegalStateException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void aBugCannotNameASeed() {
        assertThatThrownBy(() -> PlantedBug.parse("half", BUG + "seed 4711\n"))
                .hasMessage("half.bug has an invalid line: 'seed 4711'");
    }

    @Test
    void aSearchOfOverAMinuteIsReported() {
        PlantedBug bug = PlantedBug.parse("half", BUG);
        List<SeedSearch.Finding> found = List.of(new SeedSearch.Finding(7, "Some Property"));

        assertThat(PlantedBugs.report(bug, found, Duration.ofSeconds(60)))
                .containsSubsequence("half", "seed 7", "60 s")
                .endsWith("[Some Property]");
        assertThat(PlantedBugs.report(bug, found, Duration.ofSeconds(61))).contains("over a minute", "half.bug");
    }

    @Test
    void aBugWithoutDescriptionOrEditIsRefused() {
        for (String text : List.of(
                "", "edit A.java\n- a\n", "# no sentence\nedit A.java\n- a\n", "# Nothing changes.\nedit A.java\n")) {
            assertThatThrownBy(() -> PlantedBug.parse("odd", text)).hasMessageContaining("odd.bug needs a description");
        }
        assertThatThrownBy(() -> PlantedBug.parse("odd", "# All is broken.\nreplace a\n"))
                .hasMessage("odd.bug has an invalid line: 'replace a'");
    }

    @Test
    void theSearchReturnsTheFirstSeedsRegardlessOfThreadSpeed() throws InterruptedException {
        try (SeedSearch search = new SeedSearch()) {
            assertThat(search.search(failingAt(3), 0, 1000, 2))
                    .containsExactly(
                            new SeedSearch.Finding(3, "Some Property"), new SeedSearch.Finding(6, "Some Property"));
            assertThat(search.search(failingAt(50), 1, 49, 1)).isEmpty();
        }
    }

    private static LongConsumer failingAt(long multiple) {
        return seed -> {
            if (seed > 0 && seed % multiple == 0) {
                throw new AssertionError("something\n  seed 1, property: Some Property\n");
            }
        };
    }

    @Test
    void exceptionsOfABrokenPatchAreNotFindings() {
        Throwable broken = new NoSuchMethodError("gone");
        AssertionError report = new AssertionError("stopped\n  property: Nodes Live", broken);
        LongConsumer wrapped = seed -> {
            throw report;
        };
        LongConsumer bare = seed -> {
            throw new ClassCastException("other world");
        };
        LongConsumer mute = seed -> {
            throw new AssertionError("just so");
        };

        try (SeedSearch search = new SeedSearch()) {
            assertThatThrownBy(() -> search.search(wrapped, 0, 10, 1)).hasMessageContaining("the search failed");
            assertThatThrownBy(() -> search.search(bare, 0, 10, 1)).hasMessageContaining("other world");
            assertThatThrownBy(() -> search.search(mute, 0, 10, 1)).hasMessageContaining("does not name a property");
        }
    }

    @Test
    void aPatchThatDoesNotCompileIsReported() {
        assertThatThrownBy(() -> Sources.compile(Map.of("A.java", "class A { int a = \"b\"; }")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("A.java:1: ", "String", "int a = \"b\""); // javac translates the rest
        assertThatThrownBy(() -> Sources.read("io/raftkit/Nowhere.java"))
                .hasMessageContaining("io/raftkit/Nowhere.java");
    }
}
