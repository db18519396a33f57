package io.raftkit.system.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script of docs/guides/TESTING.md starts a node from another directory, as Maelstrom does. */
@Tag("soak")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
class MaelstromRecipeIT {
    private static final Path PROJECT = Path.of("").toAbsolutePath().resolve("..");
    private static final String INIT = """
        {"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}
        """;

    @Test
    void nodeAnswersInit(@TempDir Path elsewhere) throws Exception {
        String recipe = Files.readAllLines(PROJECT.resolve("docs/guides/TESTING.md")).stream()
                .filter(line -> line.contains("> node.sh"))
                .findFirst()
                .orElseThrow();
        Path checkout = Files.createDirectory(elsewhere.resolve("a checkout"));
        Files.createSymbolicLink(checkout.resolve("raft-examples"), PROJECT.resolve("raft-examples"));
        Process shell = new ProcessBuilder("sh", "-c", recipe)
                .directory(checkout.toFile())
                .start();
        assertThat(shell.waitFor()).isZero();

        Path log = elsewhere.resolve("node.log");
        Process node = new ProcessBuilder(checkout.resolve("node.sh").toString())
                .directory(elsewhere.toFile())
                .redirectError(log.toFile())
                .start();
        try (Writer requests = node.outputWriter(UTF_8);
                BufferedReader answers = node.inputReader(UTF_8)) {
            requests.write(INIT);
            requests.flush();
            String answer = answers.readLine();
            assertThat(answer).as(Files.readString(log)).contains("init_ok");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
