package io.raftkit.examples.election;

import io.raftkit.examples.demo.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Starts three instances of {@link WebService}, stops the active one, and kills its successor. */
@Command(
        name = "election",
        description = {
            "Starts three instances of a small web service, which elect one active instance.",
            "Stops that one, then kills the next, and prints how long it takes until another is active.",
            "Takes about half a minute."
        },
        footerHeading = "%nExamples:%n",
        footer = "  java -jar raft-examples.jar election")
public final class ElectionCommand implements Callable<Integer> {
    private static final int INSTANCES = 3;
    private static final Duration MAX_WAIT = Duration.ofMinutes(3);

    @Spec
    private @Nullable CommandSpec spec;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Process> processes = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (spec == null) {
            throw new IllegalStateException("spec is not set: run this command through picocli's CommandLine");
        }
        PrintWriter out = spec.commandLine().getOut();
        Path directory = Files.createTempDirectory("raftkit-election-");
        List<Integer> ports = FreePorts.choose(2 * INSTANCES);
        print(out, "three instances of a web service, with their data and logs in " + directory);
        try {
            for (int i = 0; i < INSTANCES; i++) {
                start(i, ports, directory);
            }
            int worker = awaitWorker(ports, -1);
            print(out, name(worker) + " works");

            long stoppedAt = System.nanoTime();
            processes.get(worker).destroy();
            int next = awaitWorker(ports, worker);
            print(out, "stopped " + name(worker) + ": " + name(next) + " works after " + since(stoppedAt));
            processes.get(worker).waitFor();
            start(worker, ports, directory);
            awaitAnswer(ports.get(INSTANCES + worker));

            long killedAt = System.nanoTime();
            processes.get(next).destroyForcibly().waitFor();
            int last = awaitWorker(ports, next);
            print(
                    out,
                    "killed " + name(next) + ": " + name(last) + " works after " + since(killedAt)
                            + ", because its session lasted 10 s");
            return 0;
        } finally {
            processes.forEach(Process::destroyForcibly);
        }
    }

    private static void print(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }

    private static String name(int instance) {
        return "n" + (instance + 1);
    }

    private static String since(long start) {
        return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - start) / 1e9);
    }

    /** Starts an instance. The first half of {@code ports} is for Raft, the second for HTTP. */
    private void start(int instance, List<Integer> ports, Path directory) throws IOException {
        String name = name(instance);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                WebService.class.getName(),
                name,
                Integer.toString(ports.get(INSTANCES + instance)),
                directory.resolve(name).toString()));
        for (int i = 0; i < INSTANCES; i++) {
            command.add(name(i) + "=127.0.0.1:" + ports.get(i));
        }
        Process started = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(name + ".log").toFile()))
                .start();
        if (instance < processes.size()) {
            processes.set(instance, started);
        } else {
            processes.add(started);
        }
    }

    /**
     * Waits until an instance reports that it is the elected worker, and returns its number. Skips the {@code former}
     * worker, which may not have handled its termination signal yet.
     */
    private int awaitWorker(List<Integer> ports, int former) throws IOException, InterruptedException {
        return await(
                "an instance that works",
                () -> IntStream.range(0, INSTANCES)
                        .boxed()
                        .filter(i ->
                                i != former && ask(ports.get(INSTANCES + i)).endsWith(" works"))
                        .findFirst());
    }

    private void awaitAnswer(int port) throws IOException, InterruptedException {
        await("an answer", () -> Optional.of(ask(port)).filter(answer -> !answer.isEmpty()));
    }

    private static <T> T await(String what, Supplier<Optional<T>> result) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < MAX_WAIT.toNanos()) {
            Optional<T> found = result.get();
            if (found.isPresent()) {
                return found.get();
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        throw new IOException("waited " + MAX_WAIT.toSeconds() + " s for " + what + ": see the logs");
    }

    /** The response of an instance; empty if it does not answer. */
    private String ask(int port) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
                .timeout(Duration.ofSeconds(1))
                .build();
        try {
            return http.send(request, BodyHandlers.ofString()).body();
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
