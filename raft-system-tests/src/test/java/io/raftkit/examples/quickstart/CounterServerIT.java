package io.raftkit.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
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
        List<String> command = Jvm.command(CounterServer.class);
        command.add(flag);
        Process server = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(server.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains(text)
                .doesNotContain("Exception");
        assertThat(server.waitFor()).isEqualTo(code);
    }
}
