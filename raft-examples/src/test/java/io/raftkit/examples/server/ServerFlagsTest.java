package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server takes the library's settings as flags. No test here gets as far as opening a port. */
class ServerFlagsTest {
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    private int run(String flags) {
        List<String> arguments = new ArrayList<>(List.of("server", "--id", "1"));
        arguments.addAll(List.of(flags.split(" ", -1)));
        arguments.addAll(List.of("--config", clusterFile().toString(), "--data=" + directory.resolve("data")));
        PrintWriter writer = new PrintWriter(output, true);
        return Main.commandLine().setOut(writer).setErr(writer).execute(arguments.toArray(String[]::new));
    }

    private Path clusterFile() {
        return directory.resolve("cluster.json");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--clients :7101 --http=:8001 --newest-features 3 --never-bootstrap",
                "--keep-voters=3 --replace-after 5m --remove-after=1h",
                "--election-timeout 1.5s --heartbeat-interval=100ms",
                "--admin-token-file a --client-token-file c --read-token-file=r --monitor-token-file m",
                "--join-token-file j --announced-only --open-http --open-join --plain-text=true",
                "--tls-cert c --tls-key k --tls-password-file p --tls-trust t --tls-client-trust=u --https",
                "--snapshot-entries 1000 --segment-bytes=1MiB"
            })
    void flagsAreAcceptedSoThatOnlyTheClusterFileIsMissing(String flags) {
        assertThat(run(flags)).isOne();

        assertThat(output.toString()).startsWith("error: there is no cluster file");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        --election-timeout=3            | --election-timeout: expected a time such as 500ms
        --heartbeat-interval -1ms       | --heartbeat-interval: expected a time such as 500ms
        --election-timeout=0s           | electionTimeout is 0 s but must be at least three
        --heartbeat-interval=0ms        | heartbeatInterval is 0 s but must be more than zero
        --election-timeout 299ms        | is 299 ms but must be at least three times heartbeatInterval, 100 ms
        --heartbeat-interval=334ms      | is 1 s but must be at least three times heartbeatInterval, 334 ms
        --max-queued-bytes 1            | maxQueuedBytes is 1 but must be
        --keep-voters                   | --keep-voters needs a value
        --newest-features 2             | remove the setting, and let the cluster's level rise
        --newest-features 99            | newestFeatures is too high
        --open-admin                    | --open-admin: this setting no longer exists
        --hash-in-tokens                | --hash-in-tokens: this setting no longer exists
        stray                           | expected a flag such as --id, not 'stray'
        --tls-cert a --tls-key b        | TLS needs both --tls-cert and --tls-trust
        --tls-client-trust a            | --tls-client-trust needs --tls-cert and --tls-trust
        --https                         | --https needs a certificate
        --open-join --announced-only    | both --open-join and --announced-only
        --plain-text --tls-cert a --tls-trust c                      | both TLS and --plain-text
        --tls-cert a --tls-key b --tls-trust c --tls-password-file d | leave out --tls-key
        """)
    void wrongOrContradictoryFlagsAreWrongUsage(String flags, String message) throws IOException {
        Files.writeString(clusterFile(), "{\"1\": {\"id\": 1, \"addr\": \":6001\"}}");

        assertThat(run(flags)).isEqualTo(2);

        assertThat(output.toString()).startsWith("error: ").contains(message).hasLineCount(1);
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void helpListsTheSettingsOfTheLibrary() {
        assertThat(run("--help")).isZero();

        assertThat(output.toString())
                .contains("--state=heap|disk|rocksdb", "--tls-cert PATH", "--election-timeout TIME");
    }
}
