package io.raftkit.examples.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.PauseMeter;
import io.raftkit.fixtures.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class QuickstartIT {
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void quickstartPrintsTheSum() {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();

        // For brevity, the example does not handle requests that fail because the process was paused.
        Eventually.holds("a run that no pause disturbs", () -> {
            PauseMeter pauses = PauseMeter.start();
            try (pauses) {
                Quickstart.run(new PrintStream(printed, true, UTF_8));
                return true;
            } catch (CompletionException e) {
                if (pauses.hasPaused()) {
                    return false;
                }
                throw e;
            }
        });

        assertThat(printed.toString(UTF_8)).isEqualToIgnoringNewLines("n2 added up to 42, n3 reads 42\n");
    }
}
