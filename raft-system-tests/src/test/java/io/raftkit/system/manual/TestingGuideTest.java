package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The test classes shown in the documentation are those that compile and run. */
class TestingGuideTest {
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

        assertThat(Files.readString(module.resolveSibling("docs").resolve(page)))
                .contains(example);
    }

    /** With their imports, so that a reader can copy them. */
    @ParameterizedTest
    @ValueSource(strings = {"AccountsTest", "RecordedClientsIT"})
    void wholeExampleInTheGuideEqualsTheCompiledOne(String name) throws IOException {
        Path module = Path.of("").toAbsolutePath().resolveSibling("raft-examples");
        String source =
                Files.readString(module.resolve("src/test/java/io/raftkit/examples/accounts/" + name + ".java"));

        assertThat(Files.readString(module.resolveSibling("docs/LINEARIZABILITY.md")))
                .contains("```java\n" + source.substring(source.indexOf("\nimport ") + 1) + "```");
    }
}
