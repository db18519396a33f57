package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.consumers.SeparateMaven;
import io.raftkit.system.manual.Tutorial.Step;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guides/TUTORIAL.md in one shell, with the packaged modules and nothing else of ours. Only the ports differ from
 * the page.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash and kill")
class TutorialIT {
    static final List<String> MODULES = List.of(
            "raft-core",
            "raft-storage-mapdb",
            "raft-snapshot",
            "raft-transport-netty",
            "raft-client",
            "raft-metrics",
            "raft-server",
            "raft-testkit");
    private static final Pattern TESTS_RUN = Pattern.compile("Tests run: (\\d+), Failures: 0, Errors: 0");

    /** A port of the page: its kind, and the number of the server, which may be the argument of a function. */
    private static final Pattern PORT = Pattern.compile(":(700|710|800)([123]|\\$1)");

    /**
     * Ends at the first command that fails, and stops the servers at the end. The page's loops give up after ten
     * minutes. {@code raftkit} is repeated while a pause of the machine has left the cluster without a leader.
     */
    private static final String PROLOGUE = """
        set -e
        trap 'kill -9 $(jobs -p) 2>/dev/null || true; tail -n 30 n?.log >&2' EXIT
        sleep() { [ $SECONDS -lt 600 ] && command sleep $1; }
        raftkit() {
          until output=$(command raftkit "$@" 2>&1); do
            echo "$output" >&2
            [[ $1 = status || $output =~ 'try again' ]] && sleep 1 || return 1
          done
          echo "$output"
        }
        """;

    @TempDir
    private Path directory;

    @Test
    void tutorialWorksAsPrinted() throws Exception {
        Path project = directory.resolve("bank");
        for (Map.Entry<String, String> file : Tutorial.files().entrySet()) {
            SeparateMaven.write(project.resolve(file.getKey()), file.getValue());
        }
        List<Step> steps = Tutorial.steps();
        assertThat(steps).filteredOn(step -> !step.output().isEmpty()).hasSize(3);

        run(project, script(steps));

        for (int i = 0; i < steps.size(); i++) {
            if (!steps.get(i).output().isEmpty()) {
                assertThat(output(i))
                        .as(steps.get(i).commands())
                        .hasContent(steps.get(i).output());
            }
        }
        assertThat(TESTS_RUN.matcher(Files.readString(output(0))).results())
                .anyMatch(tests -> Integer.parseInt(tests.group(1)) > 5);
        assertThat(project.resolve("target/simulation.html"))
                .as("the tutorial's seed must let the bank apply hundreds of commands")
                .content()
                .containsPattern("\"entries committed\",\\d{3}");
        assertThat(Files.readAllLines(project.resolve("receipts.txt")))
                .isEqualTo(IntStream.rangeClosed(1, 500)
                        .mapToObj(sent -> "alice has " + (500 - sent) + ", bob has " + sent)
                        .toList());
    }

    private Path output(int step) {
        return directory.resolve("step" + step + ".txt");
    }

    private String script(List<Step> steps) throws IOException {
        StringBuilder script = new StringBuilder(PROLOGUE);
        script.append("mvn() { '%s' \"$@\"; }\n"
                .formatted(String.join("' '", new SeparateMaven(directory, MODULES).command())));
        for (String kind : List.of("700", "710", "800")) {
            script.append("port%s=(0 %d %d %d)\n"
                    .formatted(kind, LoopbackPorts.next(), LoopbackPorts.next(), LoopbackPorts.next()));
        }
        for (int i = 0; i < steps.size(); i++) {
            String commands = PORT.matcher(steps.get(i).commands()).replaceAll(":\\${port$1[$2]}");
            script.append("{\n%s} > '%s'\n".formatted(commands, output(i)));
        }
        return script.toString();
    }

    private void run(Path project, String script) throws IOException, InterruptedException {
        Path errors = directory.resolve("errors.txt");
        Path file = Files.writeString(directory.resolve("tutorial.sh"), script);
        ProcessBuilder builder = new ProcessBuilder("bash", file.toString())
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(errors.toFile());
        String java = System.getProperty("java.home");
        String raftkit = Path.of("").toAbsolutePath().resolveSibling("raft-cli").toString();
        Map<String, String> environment = builder.environment();
        environment.put("JAVA_HOME", java);
        environment.put("PATH", String.join(File.pathSeparator, java + "/bin", raftkit, System.getenv("PATH")));
        environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"); // all JVMs are short-lived
        Process shell = builder.start();
        try {
            int status = shell.waitFor();
            String printed = Files.readString(output(0)) + Files.readString(errors);
            assertThat(status).as(printed).isZero();
            assertThat(printed + Files.readString(project.resolve("n2.log"))).doesNotContain("WARNING:");
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }
}
