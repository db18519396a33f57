package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test classes shown in the documentation are those that compile and run. */
class TestingGuideTest {
    private static final Pattern LISTING = Pattern.compile("(?s)```java\n(.*?)```");

    @ParameterizedTest
    @CsvSource({
        "TESTING.md, raft-examples/src/test/java/io/raftkit/examples/quickstart/CounterTest.java",
        "TESTING.md, raft-examples/src/test/java/io/raftkit/examples/quickstart/CounterClusterIT.java",
        "ADAPTERS.md, raft-examples/src/test/java/io/raftkit/examples/filelog/FileSnapshotsTest.java",
        "ADAPTERS.md, raft-testkit/src/test/java/io/raftkit/testkit/contract/OverMemory.java",
    })
    void exampleInTheGuideEqualsTheCompiledOne(String page, String file) throws IOException {
        Path module = Path.of("").toAbsolutePath();
        String source = Files.readString(module.resolveSibling(file));
        String example = source.substring(source.lastIndexOf("\nimport ") + 1);
        example = example.substring(example.indexOf("\n\n")).strip();

        assertThat(Files.readString(module.resolveSibling("docs/guides").resolve(page)))
                .contains(example);
    }

    /** The page shows parts of two whole examples, and links to them. */
    @Test
    void listingsOfLinearizabilityArePartsOfTheCompiledExamples() throws IOException {
        Path root = Path.of("").toAbsolutePath().resolve("..");
        String page = Files.readString(root.resolve("docs/guides/LINEARIZABILITY.md"));
        StringBuilder sources = new StringBuilder();
        for (String name : List.of("AccountsTest", "RecordedClientsIT")) {
            String file = "raft-examples/src/test/java/io/raftkit/examples/accounts/" + name + ".java";
            assertThat(page).contains("(../../" + file + ")");
            sources.append(withoutIndentation(Files.readString(root.resolve(file))));
        }

        assertThat(LISTING.matcher(page).results().map(listing -> withoutIndentation(listing.group(1))))
                .hasSize(4)
                .allSatisfy(listing -> assertThat(sources).contains(listing));
    }

    @Test
    void listingsOfTimersArePartsOfTheJobQueue() throws IOException {
        String page = Files.readString(Path.of("../docs/guides/TIMERS.md"));
        String source =
                Files.readString(Path.of("../raft-examples/src/main/java/io/raftkit/examples/jobs/JobQueue.java"));

        assertThat(LISTING.matcher(page).results().map(listing -> withoutIndentation(listing.group(1))))
                .hasSize(3)
                .allMatch(withoutIndentation(source)::contains);
    }

    @Test
    void generatorThatUsesResultsIsThatOfTheJobQueue() throws IOException {
        String page = Files.readString(Path.of("../docs/guides/TESTING.md"));
        String source =
                Files.readString(Path.of("../raft-examples/src/test/java/io/raftkit/examples/jobs/JobQueueTest.java"));

        assertThat(LISTING.matcher(page).results().map(listing -> withoutIndentation(listing.group(1))))
                .filteredOn(listing -> listing.contains("anyCommandAfter"))
                .hasSize(1)
                .allMatch(withoutIndentation(source)::contains);
    }

    private static String withoutIndentation(String code) {
        return code.replaceAll("(?m)^ +", "");
    }
}
