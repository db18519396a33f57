package io.raftkit.system.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A process of the key-value example, of this build or of the last release. */
public final class ExampleServer implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** A member of the cluster whose files are in {@code directory}. */
    public record Member(Path directory, int id, int port, int httpPort) {
        private String json() {
            return "\"%d\": {\"id\": %d, \"addr\": \"127.0.0.1:%d\", \"http\": \"127.0.0.1:%d\"}"
                    .formatted(id, id, port, httpPort);
        }

        /** Returns the answer, unless the server refuses the request or is down. */
        public Optional<HttpResponse<String>> send(String method, String path, String body, String... headers)
                throws InterruptedException {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                    .timeout(Duration.ofSeconds(30))
                    .method(method, BodyPublishers.ofString(body));
            if (headers.length > 0) {
                request.headers(headers);
            }
            try {
                return Optional.of(HTTP.send(request.build(), BodyHandlers.ofString()))
                        .filter(answer -> answer.statusCode() / 100 == 2);
            } catch (IOException down) {
                return Optional.empty();
            }
        }
    }

    private final Member member;
    private final Path output;
    private final Process process;

    /** Writes a cluster file with free ports. */
    public static List<Member> cluster(Path directory, int size) throws IOException {
        List<Member> members = IntStream.rangeClosed(1, size)
                .mapToObj(id -> new Member(directory, id, LoopbackPorts.next(), LoopbackPorts.next()))
                .toList();
        Files.writeString(
                directory.resolve("cluster.json"),
                members.stream().map(Member::json).collect(Collectors.joining(", ", "{", "}")));
        return members;
    }

    /** Starts the server of the version that is on the class path. */
    public ExampleServer(Member member, String classPath, List<String> flags) throws IOException {
        this.member = member;
        this.output = Files.createTempFile("server-" + member.id(), ".txt");
        output.toFile().deleteOnExit();
        ProcessBuilder builder = OtherJvm.of(classPath, "-Xmx128m", "io.raftkit.examples.Main", "server");
        builder.command().addAll(List.of("--id=" + member.id(), "--config=cluster.json", "--data=data-" + member.id()));
        builder.command().addAll(flags);
        this.process = builder.directory(member.directory().toFile())
                .redirectOutput(output.toFile())
                .start();
    }

    /** Waits until the server can read, and returns a line {@code key="value"} for each pair. */
    public List<String> awaitPairs() {
        return Eventually.returns("a read at server " + member.id(), () -> {
            assertThat(process.isAlive())
                    .as("the server runs: %s", new String(Files.readAllBytes(output), UTF_8))
                    .isTrue();
            return member.send("GET", "/", "")
                    .map(answer -> answer.body().lines().toList());
        });
    }

    /** Stops the server as {@code kill} does. */
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    /** Kills the server as {@code kill -9} does. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
