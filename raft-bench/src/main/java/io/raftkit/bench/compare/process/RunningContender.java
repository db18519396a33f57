package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.measurement.ClusterJvms;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;

/** The launcher's view of the JVMs that run {@link MeasurementProcess} for one contender (a measured library). */
final class RunningContender implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Time that a JVM may take in addition to warm-up and measurement. */
    private static final long STARTUP_MILLIS = 180_000;

    private static final long BETWEEN_WINDOWS_MILLIS = 3000;
    private static final long FILL_MILLIS_PER_KEY = 1;

    /** The lowest expected rate at which the bank opens its accounts. */
    private static final long ACCOUNTS_PER_MILLI = 50;

    /** Libraries whose threads poll are never idle. */
    private static final long MAX_IDLE_WAIT_MILLIS = 10_000;

    private static final long PROBE_MILLIS = 250;

    /** The processor time that an idle cluster may use during a probe, for its heartbeats. */
    private static final long IDLE_CPU_MILLIS = 40;

    private final List<Scenario> scenarios;
    private final Path directory;
    private final Path result;
    private final Path log;
    private final Gate gate;
    private final Network network;
    private final List<Process> processes = new ArrayList<>();
    private final CompletableFuture<Integer> firstExit = new CompletableFuture<>();
    private boolean isRunning = true;
    private @Nullable String failure;

    RunningContender(List<Scenario> scenarios, Path directory) throws IOException, InterruptedException {
        this.scenarios = scenarios;
        this.directory = directory;
        this.result = directory.resolve("result.json");
        this.log = directory.resolve("log.txt");
        this.gate = new Gate(timeoutMillis(scenarios));
        this.network = new Network(scenarios.getFirst(), directory);
    }

    /**
     * Starts the JVMs. With {@code takesTurns}, the measuring JVM waits at the {@link Gate} before each window;
     * otherwise it measures all windows without a pause.
     */
    void start(JvmLauncher launcher, boolean takesTurns) throws IOException {
        RaftLibrary library = RaftLibrary.named(scenarios.getFirst().contender());
        JvmLauncher own = launcher.withOption(ClusterJvms.option(Files.createDirectory(directory.resolve("jvms"))));
        for (List<MemberConfig> members : byJvm(scenarios.getFirst(), network.members())) {
            List<String> arguments = List.of(
                    JSON.writeValueAsString(scenarios),
                    JSON.writeValueAsString(members),
                    result.toString(),
                    String.valueOf(takesTurns ? gate.port() : MeasurementProcess.NO_GATE));
            Process process = own.command(library, MeasurementProcess.class, arguments)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            processes.add(process);
            var _ = process.onExit().thenRun(() -> {
                firstExit.complete(process.exitValue());
                gate.close();
            });
        }
    }

    boolean isRunning() {
        return isRunning;
    }

    /**
     * Lets the measuring JVM run until it waits at the {@link Gate}. If it ends or times out, records any failure and
     * stops all its cluster's JVMs.
     */
    void takeTurn() throws IOException {
        try {
            if (!isRunning || gate.giveTurn()) {
                return;
            }
            if (firstExit.join() != 0 || !Files.exists(result)) {
                failure = "exit code " + firstExit.join() + JvmLauncher.tail(log);
            }
        } catch (TimeoutException e) {
            failure = "the JVM was still running after " + timeoutMillis(scenarios) + " ms" + JvmLauncher.tail(log);
        }
        close();
    }

    /** Waits until compactions and compilations have ended, which would slow down the next contender's window. */
    void awaitIdle() throws InterruptedException {
        for (long waited = 0; isRunning && waited < MAX_IDLE_WAIT_MILLIS; waited += PROBE_MILLIS) {
            long before = cpuMillis();
            Thread.sleep(PROBE_MILLIS);
            if (cpuMillis() - before <= IDLE_CPU_MILLIS) {
                return;
            }
        }
    }

    private long cpuMillis() {
        return processes.stream()
                .flatMap(process -> Stream.concat(Stream.of(process.toHandle()), process.descendants()))
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toMillis)
                .sum();
    }

    /** One result for each scenario, after the measuring JVM has ended. */
    List<Measurement> results(int round) throws IOException {
        String reason = failure;
        return reason == null
                ? numbered(List.of(JSON.readValue(result.toFile(), Measurement[].class)), round)
                : scenarios.stream()
                        .map(each -> Measurement.failed(each, round, reason))
                        .toList();
    }

    /**
     * Numbers each window of a scenario as a separate round, so that ratios between libraries compare their
     * corresponding windows.
     */
    private static List<Measurement> numbered(List<Measurement> results, int round) {
        List<Scenario> scenarios = results.stream().map(Measurement::scenario).toList();
        List<Measurement> numbered = new ArrayList<>();
        for (Measurement each : results) {
            int windows = Collections.frequency(scenarios, each.scenario());
            int earlier = Collections.frequency(scenarios.subList(0, numbered.size()), each.scenario());
            numbered.add(each.inRound((round - 1) * windows + earlier + 1));
        }
        return numbered;
    }

    private static List<List<MemberConfig>> byJvm(Scenario scenario, List<MemberConfig> members) {
        // The JVM of remote clients starts their servers.
        return scenario.setup().processes() && scenario.setup().clients() == 0
                ? members.stream().map(List::of).toList()
                : List.of(members);
    }

    private static long timeoutMillis(List<Scenario> scenarios) {
        Scenario first = scenarios.getFirst();
        long filling = first.setup().filled() ? first.keys() * FILL_MILLIS_PER_KEY : first.keys() / ACCOUNTS_PER_MILLI;
        return STARTUP_MILLIS
                + filling
                + scenarios.stream()
                        .mapToLong(each -> each.warmUpMillis() + each.windowMillis() + BETWEEN_WINDOWS_MILLIS)
                        .sum();
    }

    @Override
    public void close() {
        if (isRunning) {
            isRunning = false;
            processes.forEach(process -> JvmLauncher.kill(process.toHandle()));
            processes.forEach(process -> process.onExit().join());
            network.close();
            gate.close();
        }
    }
}
