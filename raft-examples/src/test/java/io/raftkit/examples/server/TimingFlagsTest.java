package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Main;
import io.raftkit.model.RaftConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class TimingFlagsTest {
    private static RaftConfig config(String... arguments) {
        TimingFlags flags = new TimingFlags();
        CommandLine command = new CommandLine(flags);
        command.parseArgs(arguments);
        return flags.config(command);
    }

    @Test
    void defaultsAreThoseOfTheLibraryAndOfTheHelp() {
        assertThat(config()).isEqualTo(RaftConfig.DEFAULTS);
        assertThat(config("--election-timeout=1s", "--heartbeat-interval=100ms"))
                .isEqualTo(RaftConfig.DEFAULTS);
    }

    @ParameterizedTest
    @CsvSource({"3s, 250ms, 3000, 250", "3ms, 1ms, 3, 1", "60m, 20m, 3600000, 1200000"})
    void bothTimesAreSet(String timeout, String interval, long timeoutMillis, long intervalMillis) {
        RaftConfig config = config("--election-timeout", timeout, "--heartbeat-interval", interval);

        assertThat(config.electionTimeout()).isEqualTo(Duration.ofMillis(timeoutMillis));
        assertThat(config.heartbeatInterval()).isEqualTo(Duration.ofMillis(intervalMillis));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        --election-timeout=3            | '3' is not a duration such as 500ms, 60s or 2m
        --election-timeout=1.5s         | '1.5s' is not a duration
        --heartbeat-interval=-1ms       | '-1ms' is not a duration
        --election-timeout=0s           | --heartbeat-interval: electionTimeout is PT0S but must be at least three
        --election-timeout=999999999m   | --election-timeout must be at most 60m
        --heartbeat-interval=0ms        | heartbeatInterval is PT0S but must be more than zero
        --election-timeout=299ms        | is PT0.299S but must be at least three times heartbeatInterval, PT0.1S
        --heartbeat-interval=334ms      | is PT1S but must be at least three times heartbeatInterval, PT0.334S
        --heartbeat-interval=999999999m | is PT1S but must be at least three times heartbeatInterval
        """)
    void serverRefusesAWrongTimeBeforeItReadsAnyFile(String flag, String message) {
        StringWriter errors = new StringWriter();
        CommandLine commandLine = Main.commandLine().setErr(new PrintWriter(errors, true));

        int code = commandLine.execute("server", "--id=1", "--config=missing.json", "--data=missing", flag);

        assertThat(code).isEqualTo(2);
        assertThat(errors.toString()).startsWith("error: ").contains(message).hasLineCount(1);
    }
}
