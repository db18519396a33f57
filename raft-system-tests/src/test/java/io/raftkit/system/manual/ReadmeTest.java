package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples in the documentation are those of the code. {@link ProgramsIT} runs them. */
class ReadmeTest {
    @Test
    void counterInTheReadmeIsTheWholeSample() throws IOException {
        assertThat(Files.readString(module().resolveSibling("README.md")))
                .contains("```java\n" + source("../samples/Counter.java") + "```\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CounterClient", "CounterAdministrator"})
    void examplesInTheGuideForClientsAreTheCompiledOnes(String name) throws IOException {
        String source = source("src/main/java/io/raftkit/examples/quickstart/" + name + ".java");
        String withoutPackage = source.substring(source.indexOf("\n\n") + 2);

        assertThat(Files.readString(module().resolveSibling("docs/guides/CLIENTS.md")))
                .contains("```java\n" + withoutPackage + "```\n");
    }

    @Test
    void storeContractInTheGuideEqualsTheCompiledOne() throws IOException {
        String source = source("src/test/java/io/raftkit/examples/filelog/FileLogTest.java");
        String type = source.substring(source.indexOf("\nclass ") + 1).strip();

        assertThat(Files.readString(module().resolveSibling("docs/guides/ADAPTERS.md")))
                .contains(type);
    }

    private static String source(String file) throws IOException {
        return Files.readString(module().resolve(file));
    }

    private static Path module() {
        return Path.of("").toAbsolutePath().resolveSibling("raft-examples");
    }
}
