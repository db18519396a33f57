package io.raftkit.system.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Parsing and planting of bugs, and the search for seeds that find them. */
class PlantedBugTest {
    private static final String BUG = """
            # Half of it
            # is gone.
            seed 4711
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
    void aBugHasADescriptionASeedAndEdits() {
        PlantedBug bug = PlantedBug.parse("half", BUG);

        assertThat(bug.name()).isEqualTo("half");
        assertThat(bug.what()).isEqualTo("Half of it is gone.");
        assertThat(bug.seed()).hasValue(4711);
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
