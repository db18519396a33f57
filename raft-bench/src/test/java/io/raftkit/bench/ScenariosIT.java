package io.raftkit.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.scenario.AppendCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs each command of the package {@code scenario} with tiny sizes. The results mean nothing. */
class ScenariosIT {
    /** @param result a pattern for one of the last lines that the command prints */
    record Run(String command, String arguments, String result) {}

    static final List<Run> RUNS = List.of(
            new Run("append", "--brief data 1", "1024 . 1024 . tree . [1-9]"),
            new Run("catch-up", "1 32 100 1", "the new node has the leader's values"),
            new Run("checksums", "--brief 1", "TCP and disk: +on / off = [0-9.]*[1-9]"),
            new Run("compression", "--brief", "lz4 +random .*% +[1-9]"),
            new Run("join", "4 1", "new member . [0-9.]*[1-9]"),
            new Run("overload", "--brief", "SESSIONS at .* normal after"),
            new Run("sessions", "--brief", "(?s)result:.*session 1024 concurrent: +[1-9]"),
            new Run("snapshot-under-load", "--brief 4", "all nodes have the same state"),
            new Run("declared-state", "bank 100", "heap growth: "),
            new Run("start-on-disk", "data 100 200", "until a local read \\(100 bytes\\)"),
            new Run("state", "--brief 100 1", "random keys +disk +[1-9].*heap +[1-9]"),
            new Run("transport", "--brief 1 64", "64 . raftkit . [1-9]"),
            new Run("visibility", "3", "TCP and disk: .*visible everywhere [0-9.]*[1-9]"));

    @TempDir
    Path directory;

    @Test
    void everyScenarioHasARun() {
        assertThat(Main.commandLine().getSubcommands().values())
                .filteredOn(each -> each.getCommand().getClass().getPackage().equals(AppendCommand.class.getPackage()))
                .extracting(each -> each.getCommandName())
                .containsExactlyInAnyOrderElementsOf(
                        RUNS.stream().map(Run::command).toList());
    }

    @Tag("soak")
    @ParameterizedTest
    @FieldSource("RUNS")
    void scenarioPrintsItsResult(Run run) throws Exception {
        if (run.command().equals("start-on-disk")) {
            execute(run); // the first run creates the state
        }

        assertThat(execute(run)).containsPattern(run.result());
    }

    /** In a JVM of its own, because {@code start-on-disk} halts it. */
    private String execute(Run run) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                run.command()));
        command.addAll(List.of(run.arguments().split(" ", -1)));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(5, TimeUnit.MINUTES);
            String printed = Files.readString(output);
            assertThat(hasEnded).as("has ended, after %s", printed).isTrue();
            assertThat(process.exitValue()).as("exit code, after %s", printed).isZero();
            return printed;
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }
}
