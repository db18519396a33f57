package io.raftkit.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import io.raftkit.fixtures.Eventually;
import io.raftkit.server.RaftServer;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A {@code main} method that only calls {@code run}, like that of the tutorial. */
@Tag("full")
class CounterServerIT {
    @ParameterizedTest
    @CsvSource({
        "--help, 0, --election-timeout TIME",
        "--id=n1, 1, error: node n1 needs --members",
        "--idd=n1, 1, see --help"
    })
    void helpAndRefusalsHaveNoStackTrace(String flag, int code, String text) throws Exception {
        assertEnds(code, text, flag);
    }

    @Test
    void versionThatIsTooOldHasNoStackTrace(@TempDir Path directory) throws Exception {
        String[] flags = {"--id=n1", "--members=n1=127.0.0.1:" + LoopbackPorts.next(), "--directory=" + directory};
        try (RaftServer server = RaftServer.builder()
                .stateMachine(new Counter())
                .arguments(flags)
                .set("applicationVersion", "2")
                .start()) {
            Eventually.holds(
                    "version 2 is in force",
                    () -> server.node().health().isReady()
                            && server.node().status().configuration().levels().application() == 2);
        }

        assertEnds(1, "start it with the later version", flags);
    }

    private static void assertEnds(int code, String text, String... flags) throws Exception {
        List<String> command = Jvm.command(CounterServer.class);
        command.addAll(List.of(flags));
        Process server = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(server.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains(text)
                .doesNotContain("Exception");
        assertThat(server.waitFor()).isEqualTo(code);
    }
}
