package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Other programs take {@code -} for standard output. The commands are only parsed, not run. */
class DashAsFileTest {
    private static ParseResult parse(String command) {
        return Main.commandLine().parseArgs(command.split(" ")).subcommand();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backup -",
                "backup --all-groups -",
                "snapshot export --data data --file -",
                "restore backup.raft --id n1 --addr :7000 --data -",
                "restore backup.raft --id n1 --addr :7000 --data=-",
                "recover --data data --until 7 --into - --yes",
                "simulate --html -",
                "demo --dir -"
            })
    void commandRefusesToCreateIt(String command) {
        assertThatThrownBy(() -> parse(command))
                .isInstanceOf(ParameterException.class)
                .hasMessageContainingAll("cannot write to standard output", "./-");
    }

    @Test
    void fileOfThatNameCanStillBeWrittenAndRead() {
        assertThat(parse("backup ./-").matchedPositionalValue(0, Path.of(""))).isEqualTo(Path.of("./-"));
        assertThat(parse("restore - --id n1 --addr :7000 --data data").matchedPositionalValue(0, Path.of("")))
                .isEqualTo(Path.of("-"));
    }
}
