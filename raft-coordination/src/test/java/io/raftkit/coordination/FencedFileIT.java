package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes write to a file in turns, while they are killed or stopped (SIGSTOP). The next is hit when the last
 * one writes again, so that two of three are always there. {@code -Draftkit.fenced=5m} sets how long. {@link
 * TakeoverTest} checks the gaps, in virtual time.
 */
@Tag("full")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs kill -STOP")
class FencedFileIT {
    private static final Duration TIME =
            Duration.parse("PT" + System.getProperty("raftkit.fenced", "20s").toUpperCase(Locale.ROOT));

    private final List<Process> processes = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);

    @TempDir
    Path directory;

    private record Line(long token, long millis, String writer) {}

    @AfterEach
    void end() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void oneWriterFollowsAnotherWhileProcessesAreKilledAndStopped() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        List<Integer> ports = LoopbackPorts.next(3);
        List<List<String>> commands =
                IntStream.range(0, 3).mapToObj(i -> command(file, i, ports)).toList();
        for (List<String> command : commands) {
            processes.add(start(command));
        }
        awaitWrites(3, "", file, 0);

        long end = System.nanoTime() + TIME.toNanos();
        while (System.nanoTime() < end) {
            int hit = random.nextInt(3);
            if (random.nextBoolean()) {
                processes.get(hit).destroyForcibly().onExit().join();
                TimeUnit.MILLISECONDS.sleep(random.nextInt(1_000));
                processes.set(hit, start(commands.get(hit)));
            } else {
                signal("STOP", processes.get(hit));
                TimeUnit.MILLISECONDS.sleep(random.nextInt(7_000));
                signal("CONT", processes.get(hit));
            }
            awaitWrites(
                    1,
                    "n" + hit + "/" + processes.get(hit).pid(),
                    file,
                    read(file).size());
            TimeUnit.MILLISECONDS.sleep(random.nextInt(1_000));
        }
        check(read(file));
    }

    private List<String> command(Path file, int node, List<Integer> ports) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                FencedWriter.class.getName(),
                file.toString(),
                "n" + node,
                directory.resolve("n" + node).toString()));
        for (int i = 0; i < ports.size(); i++) {
            command.add("n" + i + "=127.0.0.1:" + ports.get(i));
        }
        return command;
    }

    private Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()))
                .start();
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start();
        assertThat(kill.waitFor()).as("the exit code of kill -%s", name).isZero();
    }

    private static List<Line> read(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> line.trim().split(" "))
                .filter(fields -> fields.length == 3)
                .map(fields -> new Line(Long.parseLong(fields[0]), Long.parseLong(fields[1]), fields[2]))
                .toList();
    }

    /** Waits until so many processes, whose names begin like this, have written after a line. */
    private void awaitWrites(int writers, String name, Path file, int line) throws IOException {
        try {
            Eventually.holds(
                    "writes of " + writers + " processes " + name,
                    () -> read(file).stream()
                                    .skip(line)
                                    .map(Line::writer)
                                    .filter(writer -> writer.startsWith(name))
                                    .distinct()
                                    .count()
                            >= writers);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ": " + Files.readString(directory.resolve("output")), e);
        }
    }

    private static void check(List<Line> lines) {
        Map<Long, String> writers = new HashMap<>();
        long longest = 0;
        for (int i = 1; i < lines.size(); i++) {
            Line line = lines.get(i);
            longest = Math.max(longest, line.millis() - lines.get(i - 1).millis());
            assertThat(line.token()).isGreaterThanOrEqualTo(lines.get(i - 1).token());
            assertThat(writers.merge(line.token(), line.writer(), (first, other) -> first))
                    .as("the writer with token " + line.token())
                    .isEqualTo(line.writer());
        }
        System.out.println(writers.size() + " holders wrote one after another; the longest gap was " + longest + " ms,"
                + " and the session timeout " + FencedWriter.SESSION_TIMEOUT.toMillis() + " ms");
    }
}
