package io.raftkit.system.consumers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The end of a process.
 *
 * @param printed both of its output streams
 */
public record Outcome(int status, String printed) {
    /** Runs a process to its end, and keeps what it prints in {@code output}. */
    public static Outcome of(ProcessBuilder builder, Path output) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            return new Outcome(process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }
}
