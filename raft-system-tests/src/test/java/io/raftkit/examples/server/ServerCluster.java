package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.examples.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three servers, each in its own process, others that join them, and an HTTP client.
 *
 * <p>Any of the processes may be paused for seconds, so the leader may change between two requests.
 */
final class ServerCluster implements AutoCloseable {
    static final int SIZE = 3;

    private static final int UNAVAILABLE = 503;
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private ClusterFile file;
    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<Integer, ServerProcess> running = new TreeMap<>();
    private final Map<Integer, HostPort> http = new TreeMap<>();

    /** The arguments of each server except its id and data directory. */
    private final Map<Integer, List<String>> arguments = new TreeMap<>();

    private final AtomicInteger numbers = new AtomicInteger();

    private @Nullable String token;

    ServerCluster(Path directory) throws IOException {
        this.directory = directory;
        List<Integer> ports = LoopbackPorts.next(2 * SIZE);
        this.file = write(IntStream.rangeClosed(1, SIZE)
                .mapToObj(id -> new ClusterNode(id, loopback(ports.get(id - 1)), loopback(ports.get(SIZE + id - 1))))
                .toList());
        for (ClusterNode node : file.nodes()) {
            http.put(node.id(), node.http());
            arguments.put(node.id(), List.of("--config", file.path().toString()));
        }
    }

    private static HostPort loopback(int port) {
        return new HostPort(HostPort.LOOPBACK, port);
    }

    /** Writes the cluster file, which the servers read when they start. */
    private ClusterFile write(List<ClusterNode> nodes) throws IOException {
        return write("cluster.json", nodes);
    }

    /** Writes another cluster file. */
    ClusterFile write(String name, List<ClusterNode> nodes) throws IOException {
        Path path = directory.resolve(name);
        Files.writeString(
                path,
                nodes.stream()
                        .map(node -> "\"%d\": {\"id\": %d, \"addr\": \"%s\", \"http\": \"%s\"}"
                                .formatted(node.id(), node.id(), node.address(), node.http()))
                        .collect(Collectors.joining(", ", "{", "}")));
        return ClusterFile.read(path);
    }

    /** The nodes of the cluster file. */
    List<ClusterNode> nodes() {
        return file.nodes();
    }

    /** Gives these servers other addresses for the other nodes, from their next start on. */
    void move(Integer... ids) throws IOException {
        List<Integer> ports = LoopbackPorts.next(ids.length);
        List<ClusterNode> moved = new ArrayList<>(file.nodes());
        for (int i = 0; i < ids.length; i++) {
            ClusterNode node = file.node(ids[i]);
            moved.set(moved.indexOf(node), new ClusterNode(node.id(), loopback(ports.get(i)), node.http()));
        }
        file = write(moved);
    }

    /** Adds a node to the cluster file only. */
    void list(int id) throws IOException {
        List<Integer> ports = LoopbackPorts.next(2);
        ClusterNode added = new ClusterNode(id, loopback(ports.get(0)), loopback(ports.get(1)));
        List<ClusterNode> all = new ArrayList<>(file.nodes());
        all.add(added);
        file = write(all);
        http.put(id, added.http());
        arguments.put(id, List.of("--config", file.path().toString()));
    }

    /** Whether server {@code id} knows all servers of the cluster file by their present addresses. */
    boolean knowsAddresses(int id) {
        String members = get(id, "/members").body();
        return file.nodes().stream().allMatch(node -> members.contains("\"" + node.address() + "\""));
    }

    /** Lets the servers find each other by names, whose addresses {@link #moveNames} changes. */
    void useNames() throws IOException {
        String text = Files.readString(file.path());
        for (ClusterNode node : file.nodes()) {
            int port = node.address().port();
            text = text.replace("\"addr\": \"" + node.address(), "\"addr\": \"" + name(node.id()) + ":" + port);
        }
        Path named = Files.writeString(directory.resolve("named.json"), text);
        arguments.replaceAll((id, plain) -> List.of("--config", named.toString()));
        moveNames();
    }

    /** Gives each name another address on loopback, like pods that start on other machines. */
    void moveNames() throws IOException {
        int network = nextNumber();
        Files.write(
                directory.resolve("hosts"),
                file.nodes().stream()
                        .map(node -> "127.0." + network + "." + node.id() + " " + name(node.id()))
                        .toList());
    }

    private static String name(int id) {
        return "node-" + id + ".raftkit.test";
    }

    /** Adds arguments for the next start of server {@code id}. */
    void addArguments(int id, String... more) {
        List<String> all = new ArrayList<>(arguments.getOrDefault(id, List.of()));
        all.addAll(List.of(more));
        arguments.put(id, all);
    }

    /** Sends this token with each later request. */
    void useToken(String newToken) {
        token = newToken;
    }

    /** Starts these servers together and waits until all listen. */
    void start(int... ids) throws IOException {
        for (int id : ids) {
            running.put(id, process(id, arguments.getOrDefault(id, List.of())));
        }
        for (int id : ids) {
            server(id).awaitReady();
        }
    }

    /** Starts a process for server {@code id} on its data, without waiting for it. */
    ServerProcess process(int id, List<String> how) throws IOException {
        Path output = directory.resolve("server-" + id + "-" + nextNumber() + ".txt");
        List<String> all = new ArrayList<>(List.of("--id", Integer.toString(id), "--data", data(id).toString()));
        all.addAll(how);
        Path hosts = directory.resolve("hosts");
        return ServerProcess.start(
                output, Files.exists(hosts) ? List.of("-Djdk.net.hosts.file=" + hosts) : List.of(), all);
    }

    /** Starts a new server that joins the cluster through server {@code through}. */
    void join(int id, int through) throws IOException {
        List<Integer> ports = LoopbackPorts.next(2);
        http.put(id, new HostPort(HostPort.LOOPBACK, ports.get(1)));
        String other = through + "=" + file.node(through).address();
        arguments.put(id, List.of("--addr", ":" + ports.get(0), "--http", ":" + ports.get(1), "--join", other));
        start(id);
    }

    /** Starts the members that do not run, and waits for a leader. */
    void startAll() throws IOException {
        start(arguments.keySet().stream()
                .filter(id -> !running.containsKey(id))
                .mapToInt(id -> id)
                .toArray());
        awaitLeader();
    }

    /** Stops a server that was removed from the cluster. */
    void retire(int id) {
        stop(id);
        arguments.remove(id);
    }

    /** Returns a new number at each call. */
    int nextNumber() {
        return numbers.incrementAndGet();
    }

    ServerProcess server(int id) {
        ServerProcess server = running.get(id);
        if (server == null) {
            throw new IllegalStateException("server " + id + " does not run");
        }
        return server;
    }

    /** Kills servers as {@code kill -9} does. */
    void kill(int... ids) {
        for (int id : ids) {
            server(id).kill();
            running.remove(id);
        }
    }

    /** Stops a server as {@code kill} does, waits until it has ended, and checks that it says so and exits with 0. */
    void stop(int id) {
        ServerProcess server = server(id);
        int exitCode = server.stop();
        running.remove(id);
        assertThat(server.log()).content().contains(" is stopping", " has stopped");
        assertThat(exitCode).as("exit code of server " + id).isZero();
    }

    /** Deletes the data directory of a server. */
    void deleteData(int id) throws IOException {
        try (Stream<Path> files = Files.walk(data(id))) {
            for (Path path : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    List<Integer> running() {
        return List.copyOf(running.keySet());
    }

    /** Waits until all running servers that take part name the same running server as leader, and returns it. */
    int awaitLeader() {
        return Eventually.returns("one leader among " + running(), () -> {
            List<Integer> named = running().stream()
                    .map(this::status)
                    .filter(status -> !status.path("role").asText().equals("newcomer"))
                    .map(status -> status.path("leader").asInt(0))
                    .distinct()
                    .toList();
            return named.size() == 1 ? Optional.of(named.get(0)).filter(running::containsKey) : Optional.empty();
        });
    }

    int anyFollower() {
        return anyBut(awaitLeader());
    }

    /** A running server other than these. */
    int anyBut(Integer... ids) {
        return running().stream()
                .filter(id -> !List.of(ids).contains(id))
                .findFirst()
                .orElseThrow();
    }

    JsonNode status(int id) {
        return json(id, "/status");
    }

    /** The suffrage of a member as server {@code id} knows it; {@code none} if it is no member. */
    String suffrage(int id, int member) {
        for (JsonNode each : json(id, "/members").path("members")) {
            if (each.path("id").asInt() == member) {
                return each.path("suffrage").asText();
            }
        }
        return "none";
    }

    /**
     * Waits until a member votes. The leader must know it first: a member that lost its data may still know itself as
     * the voter that it was before.
     */
    void awaitVoter(int id) {
        Eventually.holds(
                "the leader to make " + id + " a voter",
                () -> suffrage(awaitLeader(), id).equals("voter"));
        Eventually.holds(
                id + " to know that it is a voter", () -> suffrage(id, id).equals("voter"));
    }

    private JsonNode json(int id, String path) {
        try {
            return JSON.readTree(get(id, path).body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats the request until the answer is not 503 (unavailable). */
    HttpResponse<String> get(int id, String path) {
        return answer(id, "GET", path);
    }

    /** Repeats the request as {@link #get} does, so it must be one that may take effect twice. */
    HttpResponse<String> post(int id, String path) {
        return answer(id, "POST", path);
    }

    private HttpResponse<String> answer(int id, String method, String path) {
        return Eventually.returns(
                "an answer of server " + id + " to " + method + " " + path,
                () -> Optional.of(once(id, method, path)).filter(answer -> answer.statusCode() != UNAVAILABLE));
    }

    /**
     * Asks every running server for a change of members until the leader among them has made it.
     *
     * @param ifMade the answer if the change was made before, by a request whose answer was lost
     */
    void change(String method, String path, String ifMade) {
        Eventually.holds("the change " + method + " " + path, () -> {
            for (int id : running()) {
                HttpResponse<String> answer = once(id, method, path);
                if (answer.statusCode() == 200 || answer.body().contains(ifMade)) {
                    return true;
                }
            }
            return false;
        });
    }

    /** Sends a request once; throws an {@link UncheckedIOException} if there is no answer. */
    HttpResponse<String> once(int id, String method, String path) {
        return send(request(id, method, path, BodyPublishers.noBody()));
    }

    /** Sends a request with a body once. */
    HttpResponse<String> once(int id, String method, String path, String body) {
        return send(request(id, method, path, BodyPublishers.ofString(body)));
    }

    /**
     * Sets {@code key} with further headers. Repeats the request until the answer is not 503 (unavailable).
     *
     * @param headers names and values in turn
     */
    HttpResponse<String> put(int id, String key, String value, String... headers) {
        HttpRequest plain = request(id, "PUT", "/kv/" + key, BodyPublishers.ofString(value));
        HttpRequest request = HttpRequest.newBuilder(plain, (name, present) -> true)
                .headers(headers)
                .build();
        return Eventually.returns(
                "an answer to " + request,
                () -> Optional.of(send(request)).filter(answer -> answer.statusCode() != UNAVAILABLE));
    }

    /** Sets {@code key} by one request; returns whether the server acknowledged it. */
    boolean put(int id, String key, String value) {
        try {
            return send(request(id, "PUT", "/kv/" + key, BodyPublishers.ofString(value)))
                            .statusCode()
                    == 204;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Sets {@code key} by one request; the future completes with whether the server acknowledged it. */
    CompletableFuture<Boolean> putAsync(int id, String key, String value) {
        return client.sendAsync(
                        request(id, "PUT", "/kv/" + key, BodyPublishers.ofString(value)), BodyHandlers.discarding())
                .handle((answer, failure) -> failure == null && answer.statusCode() == 204);
    }

    @Override
    public void close() {
        running.values().forEach(ServerProcess::kill);
        running.clear();
    }

    private HttpResponse<String> send(HttpRequest request) {
        try {
            return client.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(request + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private HttpRequest request(int id, String method, String path, BodyPublisher body) {
        URI uri = URI.create("http://" + http.get(id) + path);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).timeout(ANSWER_LIMIT).method(method, body);
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        return request.build();
    }

    Path data(int id) {
        return directory.resolve("data-" + id);
    }
}
