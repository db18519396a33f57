package io.raftkit.system.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Three processes of the sample application, and the runs of its job that they have logged. */
final class SampleInstances implements AutoCloseable {
    static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Pattern RUN = Pattern.compile("report begins at (\\S+Z)|report ends");

    /** A run of the job. It has not ended while it works, or if its process was killed or paused meanwhile. */
    record Run(int instance, Instant begin, boolean hasEnded) {}

    private final Path jar;
    private final Path work;
    private final List<Integer> ports = LoopbackPorts.next(3 * ALL.size());
    private final Map<Integer, Process> processes = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();

    /** Output and data go to {@code work}. */
    SampleInstances(Path jar, Path work) {
        this.jar = jar;
        this.work = work;
    }

    void start(int instance, String... more) throws IOException {
        String members = ALL.stream()
                .map(each -> "n" + each + "=127.0.0.1:" + ports.get(2 * each - 1))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-jar",
                jar.toString(),
                "--instance=" + instance,
                "--server.port=" + webPort(instance),
                "--raftkit.coordination.http=" + httpAddress(instance),
                "--raftkit.coordination.members=" + members));
        command.addAll(List.of(more));
        processes.put(
                instance,
                new ProcessBuilder(command)
                        .directory(work.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                output(instance).toFile()))
                        .start());
    }

    /** The address for {@code raftkit --server}. */
    String httpAddress(int instance) {
        return "127.0.0.1:" + ports.get(2 * ALL.size() + instance - 1);
    }

    private int webPort(int instance) {
        return ports.get(2 * instance - 2);
    }

    private Path output(int instance) {
        return work.resolve("n" + instance + ".txt");
    }

    void stop(int instance) throws InterruptedException {
        process(instance).destroy();
        process(instance).waitFor();
    }

    void kill(int instance) throws InterruptedException {
        process(instance).destroyForcibly().waitFor();
    }

    void signal(String name, int instance) throws IOException, InterruptedException {
        String pid = String.valueOf(process(instance).pid());
        assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor())
                .isZero();
    }

    private Process process(int instance) {
        return Objects.requireNonNull(processes.get(instance));
    }

    /** Waits for the readiness probe, as Kubernetes does. */
    void awaitReady(int instance) {
        Eventually.holds("instance " + instance + " is ready", () -> {
            assertThat(process(instance).isAlive()).as(() -> printed(instance)).isTrue();
            return isReady(instance);
        });
    }

    private boolean isReady(int instance) throws InterruptedException {
        try {
            return actuator(instance, "health/readiness", "").statusCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Posts the JSON, or gets the path if that is empty. */
    HttpResponse<String> actuator(int instance, String path, String json) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webPort(instance) + "/actuator/" + path));
        if (!json.isEmpty()) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(json));
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private String printed(int instance) {
        try {
            return Files.readString(output(instance));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The runs of all instances, in the order in which they began. */
    List<Run> runs() {
        List<Run> runs = new ArrayList<>();
        for (int instance : ALL) {
            Matcher line = RUN.matcher(printed(instance));
            while (line.find()) {
                if (line.group(1) == null) {
                    runs.add(new Run(instance, runs.remove(runs.size() - 1).begin(), true));
                } else {
                    runs.add(new Run(instance, Instant.parse(line.group(1)), false));
                }
            }
        }
        runs.sort(Comparator.comparing(Run::begin));
        return runs;
    }

    /** Waits for the first run that begins after this time. */
    Run awaitRunAfter(Instant time) {
        return Eventually.returns(
                "a run after " + time,
                () -> runs().stream().filter(run -> run.begin().isAfter(time)).findFirst());
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
