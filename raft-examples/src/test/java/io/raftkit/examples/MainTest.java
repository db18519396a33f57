package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("full")
class MainTest {
    private final StringWriter printed = new StringWriter();
    private final StringWriter errors = new StringWriter();

    @ParameterizedTest
    @ValueSource(
            strings = {"--help", "demo --help", "server --help", "simulate --help", "snapshot --help", "storage --help"
            })
    void helpContainsUsageAndExamples(String arguments) {
        assertThat(run(arguments.split(" "))).isZero();

        assertThat(printed.toString())
                .contains("Usage: raft-examples", "Examples:")
                .containsAnyOf("java -jar raft-examples.jar", "  raftkit ");
        assertThat(printed.toString().lines()).allMatch(line -> line.length() <= 110);
        assertThat(errors.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nothing-known",
                "server",
                "server --id one --config c --data d",
                "server --id 1 --config c",
                "server --id 1 --data d",
                "server --id 1 --config c --join 2=:6002 --addr :6001 --data d",
                "server --id 4 --join 1=:6001 --data d",
                "server --id 4 --addr :6004 --data d",
                "server --id 0 --config c --data d",
                "maelstrom --data",
                "demo --dir",
                "simulate --seed x",
                "simulate --nodes 0",
                "simulate --nodes 10",
                "simulate --clients -1",
                "simulate --duration 60",
                "simulate --duration 0s",
                "simulate --duration 1.5ms",
                "simulate --duration 1m --faults storm",
                "simulate --only crash",
                "demo --color",
                "snapshot",
                "snapshot export --data d",
                "snapshot verify",
                "restore f --id 1 --data d",
                "restore f --id n/1 --addr :6001 --data d",
                "storage",
                "storage verify",
                "storage dump --data d --from one"
            })
    void wrongUsageIsOneLineAndExitCodeTwo(String arguments) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);

        assertThat(errors.toString()).startsWith("error: ").contains("--help").hasLineCount(1);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandHasHelp(String command) {
        assertThat(run((command + " --help").split(" "))).isZero();

        assertThat(printed.toString()).contains("Usage: raft-examples " + command);
    }

    static Stream<String> commands() {
        return commandsBelow("", Main.commandLine());
    }

    private static Stream<String> commandsBelow(String path, CommandLine parent) {
        return parent.getSubcommands().entrySet().stream()
                .flatMap(command -> Stream.concat(
                        Stream.of(path + command.getKey()),
                        commandsBelow(path + command.getKey() + " ", command.getValue())));
    }

    @Test
    void missingCommandIsWrongUsage() {
        assertThat(run()).isEqualTo(2);

        assertThat(errors.toString())
                .startsWith("error: Missing required subcommand")
                .hasLineCount(1);
    }

    @Test
    void aMisspeltWordIsNamedBeforeWhatIsMissing() {
        assertThat(run("srever")).isEqualTo(2);
        assertThat(errors.toString())
                .startsWith("error: unknown argument 'srever', similar: ")
                .contains("'server'");
        errors.getBuffer().setLength(0);
        assertThat(run("server", "--id", "1", "--confg", "x")).isEqualTo(2);
        assertThat(errors.toString()).startsWith("error: there is no setting --confg, but --config");
    }

    @Test
    void aServerTakesItsMembersFromAFlag(@TempDir Path directory) {
        assertThat(run("server", "--id=4", "--members=1=127.0.0.1:6001", "--data=" + directory))
                .isNotZero();

        assertThat(errors.toString()).contains("node 4 is not among the members [1=127.0.0.1:6001]");
    }

    @Test
    void refusalOfAServerCannotControlTheTerminal(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(directory.resolve("cluster.json"), "{\"1\": {\"\\u001b[2J\": 1}}");

        assertThat(run("server", "--id=1", "--config=" + config, "--data=" + directory.resolve("data")))
                .isOne();

        assertThat(errors.toString())
                .startsWith("error: ")
                .contains("unknown field \"\\u001b[2J\"")
                .hasLineCount(1);
    }

    private int run(String... arguments) {
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(printed, true));
        commandLine.setErr(new PrintWriter(errors, true));
        return commandLine.execute(arguments);
    }
}
