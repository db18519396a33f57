package io.raftkit.examples.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("full")
class ElectionCommandIT {
    @Test
    void anotherInstanceWorksAfterOneWasStoppedAndAfterOneWasKilled() {
        StringWriter printed = new StringWriter();
        CommandLine commandLine = Main.commandLine().setOut(new PrintWriter(printed));

        assertThat(commandLine.execute("election")).isZero();

        assertThat(printed.toString())
                .containsPattern("n\\d works")
                .containsPattern("stopped (n\\d): (?!\\1)n\\d works after \\d")
                .containsPattern("killed (n\\d): (?!\\1)n\\d works after \\d");
    }
}
