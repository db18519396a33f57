package io.raftkit.system.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same seeds give the same traces in another JVM, which has other hash codes and addresses, another garbage
 * collector, and only the first JIT compiler.
 */
@Tag("full")
@Tag("rigs")
@Tag("serial") // fills both cores
class DeterminismIT {
    private static final int SEEDS = 25;

    @Test
    void anotherJvmGivesTheSameTraces() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java,
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        TraceHashes.class.getName(),
                        Integer.toString(SEEDS))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            List<String> here =
                    LongStream.range(0, SEEDS).mapToObj(TraceHashes::line).toList();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(java).isZero();
            assertThat(printed.lines()).as(java).containsExactlyElementsOf(here);
        } finally {
            process.destroyForcibly();
        }
    }
}
