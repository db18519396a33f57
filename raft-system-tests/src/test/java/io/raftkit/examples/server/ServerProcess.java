package io.raftkit.examples.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.examples.Jvm;
import io.raftkit.examples.Main;
import io.raftkit.fixtures.Eventually;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server in its own process. */
final class ServerProcess {
    private static final int EXIT_SECONDS = 180;

    private final Process process;
    private final Path output;

    private ServerProcess(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    /**
     * Runs the command {@code server} with these arguments, and appends all that it prints to {@code output}.
     *
     * @param options further options of the JVM
     */
    static ServerProcess start(Path output, List<String> options, List<String> arguments) throws IOException {
        String[] all = Stream.concat(Stream.of("-Xmx128m"), options.stream()).toArray(String[]::new);
        ProcessBuilder builder = new ProcessBuilder(Jvm.command(Main.class, all));
        builder.command().add("server");
        builder.command().addAll(arguments);
        File file = output.toFile();
        return new ServerProcess(
                builder.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(file))
                        .start(),
                output);
    }

    /** Waits until the server prints that it listens. */
    void awaitReady() {
        Eventually.holds("a server that listens", () -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("the server did not start: " + output());
            }
            return output().contains(" listens on ");
        });
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Waits until the process has ended by itself, and returns its exit code. */
    int awaitExit() throws InterruptedException {
        if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IllegalStateException("the server still runs after " + EXIT_SECONDS + " s");
        }
        return process.exitValue();
    }

    /** Kills the process as {@code kill -9} does. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Stops the process as {@code kill} does, waits until it has ended, and returns its exit code. */
    int stop() {
        process.destroy();
        return process.onExit().join().exitValue();
    }

    /** The file with all that it prints. */
    Path log() {
        return output;
    }

    /** The text printed so far, which may end in the middle of a character. */
    String output() throws IOException {
        return Files.exists(output) ? new String(Files.readAllBytes(output), UTF_8) : "";
    }
}
